package io.quorate.cli.bulk;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.HexFormat;
import java.util.Objects;

/**
 * The saved checkpoint of an import.
 *
 * @param owner the user and the cluster; a checkpoint is not valid for another cluster
 */
record ImportState(
    @JsonProperty("target") String owner, long lines, long bytes, String crc32c, long rejected)
    implements StateFile.State {
  ImportState {
    Objects.requireNonNull(owner);
    if (lines < 0 || bytes < 0 || rejected < 0 || !crc32c.matches("[0-9a-f]{8}")) {
      throw new IllegalArgumentException("not the state of an import");
    }
  }

  static ImportState of(String owner, InputPosition position) {
    String crc32c = HexFormat.of().toHexDigits(position.crc32c());
    return new ImportState(owner, position.lines(), position.bytes(), crc32c, position.rejected());
  }

  InputPosition position() {
    return new InputPosition(lines, bytes, HexFormat.fromHexDigits(crc32c), rejected);
  }
}
