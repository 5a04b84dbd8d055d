package io.quorate.cli.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The layout of a prefix's delivery keys. Their tag keeps them in one shard. */
public record DeliveryKeys(String prefix) {
  static final String ROOT = "deliveries/{";
  private static final String RECORD = "record";
  private static final String INSTANCES = "instances/";

  public DeliveryKeys {
    UsageChecks.check(
        !ROOT.startsWith(prefix) && !prefix.startsWith(ROOT) && !prefix.contains("}"),
        "a prefix that is delivered in stages can't be empty, be deliveries/, or contain }");
  }

  public String folder() {
    return ROOT + prefix + "}/";
  }

  String record() {
    return folder() + RECORD;
  }

  String instance(String id) {
    return folder() + INSTANCES + id;
  }

  /** Decodes the keys of the folder, by their relative names. */
  DeliveryView view(Map<String, byte[]> values) {
    Map<String, InstanceReport> instances = new TreeMap<>();
    values.forEach((name, value) -> {
      if (name.startsWith(INSTANCES)) {
        instances.put(
            name.substring(INSTANCES.length()), decode(name, value, InstanceReport.class));
      }
    });
    return new DeliveryView(decodeRecord(Optional.ofNullable(values.get(RECORD))), instances);
  }

  DeliveryRecord decodeRecord(Optional<byte[]> value) {
    return value
        .map(bytes -> decode(RECORD, bytes, DeliveryRecord.class))
        .orElse(DeliveryRecord.EMPTY);
  }

  private <T> T decode(String name, byte[] value, Class<T> type) {
    try {
      JsonNode json = ApiJson.MAPPER.readTree(value);
      if (json.path("format").asInt() != DeliveryRecord.FORMAT) {
        throw CliException.error(invalid(name));
      }
      return ApiJson.MAPPER.treeToValue(json, type);
    } catch (IOException e) {
      throw new CliException(ExitCode.ERROR, invalid(name), e);
    }
  }

  private String invalid(String name) {
    return "the key %s is damaged or from a later version; upgrade this CLI, or delete the key"
        .formatted(Shell.quoted(folder() + name));
  }

  /** Adds the remedy to a denied request. */
  RuntimeException explained(QuorateException error) {
    return error.code() != ErrorCode.PERMISSION_DENIED
        ? error
        : new CliException(
            ExitCode.NOT_ALLOWED,
            error.detail()
                + "; grant the delivery with: quorate role update ROLE --add --delivery "
                + Shell.quoted(prefix),
            error);
  }
}
