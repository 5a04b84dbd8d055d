package io.quorate.cli.bulk;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The saved checkpoint of an import.
 *
 * @param owner the user and the cluster; a checkpoint is not valid for another cluster
 * @param id the prefix of the import's idempotency keys; null in a file of an older version
 * @param written the names of the acknowledged requests after the checkpoint
 */
record ImportState(
    @JsonProperty("target") String owner,
    @Nullable String dataId,
    long lines,
    long bytes,
    String crc32c,
    long rejected,
    @Nullable String id,
    List<String> written)
    implements StateFile.State {
  ImportState {
    Objects.requireNonNull(owner);
    written = written == null ? List.of() : List.copyOf(written);
    boolean hasValidId = id == null || id.matches("[0-9a-f-]{36}");
    if (lines < 0 || bytes < 0 || rejected < 0 || !crc32c.matches("[0-9a-f]{8}") || !hasValidId) {
      throw new IllegalArgumentException("not the state of an import");
    }
  }

  static ImportState of(StateFile<?> file, InputPosition position, String id, Set<String> written) {
    String crc32c = HexFormat.of().toHexDigits(position.crc32c());
    return new ImportState(
        file.owner(),
        file.dataId(),
        position.lines(),
        position.bytes(),
        crc32c,
        position.rejected(),
        id,
        List.copyOf(written));
  }

  InputPosition position() {
    return new InputPosition(lines, bytes, HexFormat.fromHexDigits(crc32c), rejected);
  }
}
