package io.quorate.cli.bulk;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import io.quorate.proto.admin.ApiJson;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate kv convert}: converts an etcd or Consul export to the import format. */
@Command(
    name = "convert",
    header = "Convert an export of etcd or Consul to records for `kv import`.",
    description = {
      "FILE is one of",
      "  a snapshot of etcd: etcdctl snapshot save FILE",
      "  keys of etcd:       etcdctl get --prefix \"\" -w json > FILE",
      "  keys of Consul:     consul kv export > FILE",
      "",
      "The current values are written as NDJSON. Keys with a lease get a \"lease\" field, and the",
      "import skips them. Nothing is sent to a cluster."
    },
    footer = {
      "  quorate kv convert snapshot.db | quorate kv import -",
      "  quorate kv convert consul.json > records.ndjson"
    })
public final class ConvertCommand extends ShellCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The export.")
  Path file = Path.of("");

  @Override
  public Integer call() throws IOException {
    OutputStream out = new BufferedOutputStream(shell.out(), 1 << 16);
    if (EtcdSnapshot.isOne(file)) {
      try (EtcdSnapshot snapshot = EtcdSnapshot.open(file)) {
        snapshot.forEach((key, value, leaseId) -> write(out, key, value, leaseId));
      }
    } else {
      json(out);
    }
    out.flush();
    return ExitCode.OK;
  }

  /**
   * Converts a JSON export. Consul's is an array of records with plain-text keys; etcd's is an
   * object with the records in {@code kvs}.
   */
  private void json(OutputStream out) throws IOException {
    try (JsonParser json = ApiJson.MAPPER.createParser(file.toFile())) {
      boolean isConsul = json.nextToken() == JsonToken.START_ARRAY;
      Set<String> fields = new HashSet<>();
      while (!isConsul && json.nextToken() != null) {
        if (json.currentToken() == JsonToken.FIELD_NAME) {
          fields.add(json.currentName());
          if (json.currentName().equals("kvs")) {
            break;
          }
          json.nextToken();
          json.skipChildren();
        }
      }
      if (fields.equals(Set.of("header"))) {
        return; // For an empty range, etcd omits kvs and count.
      }
      if (!isConsul && json.nextToken() != JsonToken.START_ARRAY) {
        throw unknown(null);
      }
      while (json.nextToken() == JsonToken.START_OBJECT) {
        JsonNode record = json.readValueAsTree();
        JsonNode key = record.path("key");
        if (!key.isTextual()) {
          throw unknown(null);
        }
        byte[] value =
            record.path("value").isTextual() ? record.path("value").binaryValue() : new byte[0];
        write(
            out,
            isConsul ? ApiJson.MAPPER.convertValue(key, byte[].class) : key.binaryValue(),
            value,
            record.path("lease").asLong());
      }
    } catch (JsonParseException e) {
      throw unknown(e);
    }
  }

  private CliException unknown(@Nullable Throwable cause) {
    return new CliException(
        ExitCode.ERROR,
        file
            + " is not an etcd snapshot, etcd JSON or Consul export"
            + (cause == null ? "" : ": " + cause.getMessage()));
  }

  private static void write(OutputStream out, byte[] key, byte[] value, long leaseId)
      throws IOException {
    Map<String, Object> record = new LinkedHashMap<>();
    record.put("key", key);
    record.put("value", value);
    if (leaseId != 0) {
      record.put("lease", Long.toString(leaseId));
    }
    out.write(ApiJson.MAPPER.writeValueAsBytes(record));
    out.write('\n');
  }
}
