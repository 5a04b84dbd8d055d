package io.quorate.cli.apply;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CliException;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.identity.GrantWarning;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.client.admin.TenantRates;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.Member;
import io.quorate.proto.bytes.ByteCount;
import io.quorate.proto.error.QuorateException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * Reads YAML into the API's records. The record decides each type, so that a user {@code no} or a
 * prefix {@code 010} stays text. It continues after an error, to find the others. Not thread-safe.
 */
final class YamlRecords {
  /** The key of a grant or version rule that stands for the empty prefix. */
  static final String ALL_KEYS = "all_keys";

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** Not 1.000, which is one or a thousand. */
  private static final Pattern NUMBER =
      Pattern.compile(
          "[0-9]{1,18}(\\.0)?|[0-9]{1,3}([_,][0-9]{3}){1,5}|[0-9]{1,18}(\\.[0-9]{1,18})?[eE]\\+?[0-9]{1,2}");

  /** The names that commands and other routes have for the same members. */
  private static final Map<Class<?>, Map<String, String>> SYNONYMS =
      Map.of(
          TenantDefinition.User.class, Map.of("username", "name"),
          TenantDefinition.Schedule.class, Map.of("try", "trial"));

  /**
   * The records that can cover all keys, with the error for naming no keys or naming them twice.
   */
  private static final Map<Class<?>, String> CHOICES_OF_KEYS =
      Map.of(
          KeyGrant.class,
          "a grant needs either 'prefix', or 'start' and 'end', or 'lock', or 'election', or 'all_keys: true'",
          VersionRuleInfo.class,
          "a version rule needs either 'prefix' or 'all_keys: true'");

  private static final Set<Class<?>> LIMITS = Set.of(StorageQuota.class, TenantRates.class);

  private final YamlFile file;
  private final Consumer<String> warnings;
  private final Map<Class<?>, List<Member>> schemas = new HashMap<>();

  YamlRecords(YamlFile file, Consumer<String> warnings) {
    this.file = file;
    this.warnings = warnings;
  }

  private List<Member> schema(Class<?> type) {
    return schemas.computeIfAbsent(type, Member::of);
  }

  Map<String, NodeTuple> members(Node node, String key, Class<?> type) {
    List<String> known = new ArrayList<>(schema(type).stream().map(Member::name).toList());
    if (CHOICES_OF_KEYS.containsKey(type)) {
      known.add(ALL_KEYS);
    }
    return file.members(node, key, known, SYNONYMS.getOrDefault(type, Map.of()));
  }

  /** Empty if the node has an error. */
  <T> Optional<T> read(Node node, String key, Class<T> type) {
    int errors = file.errors().count();
    Map<String, NodeTuple> written = members(node, key, type);
    // A member that seems to be missing may be the one that is misspelt.
    boolean areKeysKnown = file.errors().count() == errors;
    ObjectNode json = JSON.objectNode();
    for (Member member : schema(type)) {
      NodeTuple given = written.get(member.name());
      if (given != null && !YamlFile.isNull(given.getValueNode())) {
        if (!(LIMITS.contains(type) && isNone(given.getValueNode()))) {
          json.set(member.name(), value(given.getValueNode(), member));
        }
      } else if (given != null && member.rawType() == byte[].class) {
        // An unset variable of a template must not widen a grant.
        file.error(node, "'" + member.name() + "' has no value");
      } else if (!member.isOptional() && member.rawType() != byte[].class && areKeysKnown) {
        file.error(node, "'%s' is missing in %s".formatted(member.name(), key));
      }
    }
    String choices = CHOICES_OF_KEYS.get(type);
    boolean hasAllKeys =
        choices != null && file.errors().count() == errors && allKeys(node, written, json, choices);
    Optional<T> read =
        file.errors().count() == errors ? record(node, key, json, type) : Optional.empty();
    if (read.orElse(null) instanceof KeyGrant grant && !hasAllKeys) {
      try {
        GrantWarning.of(grant.info(), "`all_keys: true`")
            .ifPresent(warning -> warnings.accept(file.place(node) + ": " + warning));
        UsageChecks.check(
            Stream.of(grant.start(), grant.end())
                .noneMatch(bound -> bound != null && bound.length == 0),
            "'start' or 'end' is empty; if you mean an open range, omit it");
      } catch (CliException e) {
        file.error(node, String.valueOf(e.getMessage()));
        return Optional.empty();
      }
    }
    return read;
  }

  /** Whether a grant or rule asks for all keys; it then gets the empty prefix. */
  private boolean allKeys(
      Node node, Map<String, NodeTuple> written, ObjectNode json, String choices) {
    NodeTuple member = written.get(ALL_KEYS);
    boolean isAll =
        member != null
            && file.text(member.getValueNode(), ALL_KEYS).filter(YamlRecords::isTrue).isPresent();
    if (isAll == Stream.of("prefix", "start", "end", "lock", "election").anyMatch(json::has)) {
      file.error(node, choices);
    } else if (isAll) {
      json.put("prefix", "");
    }
    return isAll;
  }

  private <T> Optional<T> record(Node node, String key, ObjectNode json, Class<T> type) {
    try {
      return Optional.of(ApiJson.MAPPER.treeToValue(json, type));
    } catch (JsonProcessingException e) {
      file.error(
          node,
          key
              + ": "
              + (e.getCause() instanceof QuorateException invalid
                  ? invalid.detail()
                  : e.getOriginalMessage()));
      return Optional.empty();
    }
  }

  /** Any value after an error. Lists can be longer than in one request. */
  private JsonNode value(Node node, Member member) {
    String key = "'" + member.name() + "'";
    Class<?> type = member.rawType();
    if ((LIMITS.contains(type) || type == TenantDefinition.Schedule.class) && isNone(node)) {
      return JSON.objectNode();
    } else if (type.isRecord()) {
      return ApiJson.MAPPER.valueToTree(read(node, key, type).orElse(null));
    } else if (type == List.class) {
      return JSON.arrayNode()
          .addAll(YamlFile.items(node).stream().map(item -> value(item, member.item())).toList());
    } else if (type == byte[].class && node instanceof MappingNode mapping) {
      return encoded(mapping, key);
    }
    Optional<String> text = file.text(node, key);
    if (text.isEmpty()) {
      return JSON.nullNode();
    }
    JsonNode value = scalar(text.get(), member);
    String size =
        isSize(member) ? ", or a size such as 512MiB or 2GiB" + ByteCount.advice(text.get()) : "";
    member
        .violation(value)
        .ifPresent(expected -> file.error(node, key + " must be " + expected + size));
    return value;
  }

  private JsonNode encoded(MappingNode node, String key) {
    if (node.getValue().size() == 1
        && node.getValue().get(0).getKeyNode() instanceof ScalarNode name
        && name.getValue().equals("base64")
        && !YamlFile.isNull(node.getValue().get(0).getValueNode())) {
      return JSON.objectNode()
          .put("base64", file.text(node.getValue().get(0).getValueNode(), key).orElse(""));
    }
    file.error(node, key + " must be text or {base64: …}; quote a value that begins with {");
    return JSON.nullNode();
  }

  /**
   * Converts text to the member's type. Text that does not fit stays text, which the schema
   * rejects.
   */
  private static JsonNode scalar(String text, Member member) {
    if (member.isInteger() && NUMBER.matcher(text).matches()) {
      BigDecimal number = new BigDecimal(text.replaceAll("[_,]", "")).stripTrailingZeros();
      return number.scale() > 0 ? JSON.textNode(text) : JSON.numberNode(number.toBigInteger());
    } else if (isSize(member) && ByteCount.parse(text).isPresent()) {
      return JSON.numberNode(ByteCount.parse(text).getAsLong());
    } else if (member.isBoolean() && (isTrue(text) || text.matches("(?i)false|no|off"))) {
      return JSON.booleanNode(isTrue(text));
    }
    return JSON.textNode(text);
  }

  private static boolean isTrue(String text) {
    return text.matches("(?i)true|yes|on");
  }

  private static boolean isNone(Node node) {
    return node instanceof ScalarNode scalar && scalar.getValue().equalsIgnoreCase("none");
  }

  private static boolean isSize(Member member) {
    return member.isInteger() && member.name().contains("bytes");
  }
}
