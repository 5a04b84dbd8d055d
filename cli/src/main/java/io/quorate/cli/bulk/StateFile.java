package io.quorate.cli.bulk;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.cli.CliException;
import io.quorate.cli.PrivateFiles;
import io.quorate.proto.admin.ApiJson;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state file of an import or an export, from which the same command resumes.
 *
 * @param owner identifies the data and the cluster; the state of another owner is rejected
 * @param dataId the current id of the tenant's data; null if the gateway reports none
 */
record StateFile<S extends StateFile.State>(
    Path path, Class<S> type, String owner, @Nullable String dataId) {
  /** A command's checkpoint: a record that validates its own fields. */
  interface State {
    String owner();

    /** Null if the CLI or the gateway ran a version without data ids. */
    @Nullable String dataId();
  }

  /** Empty when there is nothing to resume. */
  Optional<S> load() throws IOException {
    if (!Files.exists(path)) {
      return Optional.empty();
    }
    S state = read();
    if (state != null && state.owner().equals(owner)) {
      requireSameData(state);
      return Optional.of(state);
    }
    String reason =
        state == null
            ? " is not a state file of this command"
            : " belongs to " + state.owner() + ", not to " + owner;
    throw CliException.conflict(
        path + reason + "; start over with --restart, or name another file with --state");
  }

  private void requireSameData(S state) {
    if (dataId != null && state.dataId() != null && !dataId.equals(state.dataId())) {
      throw CliException.conflict(
          "can't resume from %s: it was saved for another tenant or cluster, or before the tenant was restored, reverted, recovered or created again; start over with --restart"
              .formatted(path));
    }
  }

  private @Nullable S read() throws IOException {
    try {
      return ApiJson.MAPPER.readValue(path.toFile(), type);
    } catch (JsonProcessingException | CharConversionException e) {
      return null;
    }
  }

  void save(S state) throws IOException {
    PrivateFiles.write(path, ApiJson.MAPPER.writeValueAsString(state) + "\n");
  }

  void delete() throws IOException {
    // deleteIfExists would throw for a path at which no file can exist.
    if (Files.exists(path)) {
      Files.delete(path);
    }
  }
}
