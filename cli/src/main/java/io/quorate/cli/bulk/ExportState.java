package io.quorate.cli.bulk;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoint of an export.
 *
 * @param owner the user, the cluster and the prefix
 * @param pageToken the token of the next page
 * @param bytes the length of the valid part of the partial file
 */
record ExportState(
    @JsonProperty("source") String owner,
    @Nullable String dataId,
    String pageToken,
    @JsonProperty(required = true) long bytes,
    @JsonProperty(required = true) long records,
    long skipped)
    implements StateFile.State {
  ExportState {
    Objects.requireNonNull(owner);
    Objects.requireNonNull(pageToken);
    if (bytes < 0 || records < 0) {
      throw new IllegalArgumentException("not the state of an export");
    }
  }
}
