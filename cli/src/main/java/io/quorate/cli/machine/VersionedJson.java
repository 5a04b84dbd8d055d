package io.quorate.cli.machine;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.nio.file.Path;

/** JSON files with a member {@code format}. They have secrets, so errors never quote them. */
final class VersionedJson {
  private VersionedJson() {}

  static <T> T read(Path file, int format, Class<T> type, String what) throws IOException {
    String invalid = file + " is damaged, or is not " + what;
    try {
      JsonNode json = ApiJson.MAPPER.readTree(TextFile.read(file));
      int found = json.path("format").asInt();
      if (found != format) {
        throw CliException.error(
            found > format
                ? file + " was written by a later version of Quorate; install that version"
                : invalid);
      }
      return ApiJson.MAPPER.treeToValue(json, type);
    } catch (JsonProcessingException e) {
      throw new CliException(ExitCode.ERROR, invalid, e);
    }
  }

  static String format(Object content) throws IOException {
    return ApiJson.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(content) + "\n";
  }
}
