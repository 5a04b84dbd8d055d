package io.quorate.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.client.ClientOperation.Kind;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.RangeDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes operations and comparisons for {@code POST /v1/batch} and {@code POST /v1/txn}. */
final class OperationJson {
  private final ByteSink json = new ByteSink(256);

  private OperationJson() {}

  static byte[] of(ClientOperation operation) {
    OperationJson out = new OperationJson();
    out.operation(operation);
    return out.json.toByteArray();
  }

  static byte[] of(Transaction.Parts transaction) {
    OperationJson out = new OperationJson();
    out.list("{\"compare\":", transaction.comparisons(), out::comparison);
    out.list(",\"success\":", transaction.success(), out::operation);
    out.list(",\"failure\":", transaction.failure(), out::operation);
    out.text("}");
    return out.json.toByteArray();
  }

  private <T> void list(String prefix, List<T> elements, Consumer<T> encoder) {
    text(prefix + "[");
    for (int i = 0; i < elements.size(); i++) {
      text(i == 0 ? "" : ",");
      encoder.accept(elements.get(i));
    }
    text("]");
  }

  private void operation(ClientOperation operation) {
    Kind kind = operation.kind();
    String first = operation.end() != null ? "start" : kind.isRange() ? "prefix" : "key";
    text("{\"" + kind.apiName() + "\":{\"" + first + "\":");
    JsonBytes.writeBounded(json, operation.key());
    bytesIfPresent("end", operation.end());
    bytesIfPresent("value", operation.value());
    condition(operation.condition());
    if (operation.withoutValue()) {
      member("keys_only", "true");
    }
    if (kind == Kind.INCREMENT || kind == Kind.RANGE) {
      member(kind == Kind.INCREMENT ? "by" : "limit", Long.toString(operation.number()));
    }
    lifetime(operation.lifetime());
    text("}}");
  }

  private void condition(Condition condition) {
    if (condition instanceof Condition.Absent) {
      member("if_absent", "true");
    } else if (condition instanceof Condition.Revisions wanted) {
      member("if_match", Arrays.toString(wanted.revisions()));
    } else if (condition instanceof Condition.Exists) {
      throw new IllegalArgumentException("a batch does not support the condition \"exists\"");
    }
  }

  private void lifetime(Lifetime lifetime) {
    if (lifetime.ttlMs() != 0) {
      member("ttl", quoted(lifetime.ttlMs() + "ms"));
    }
    if (lifetime.leaseId() != 0) {
      member("lease", quoted(Long.toString(lifetime.leaseId())));
    }
  }

  private void comparison(ClientComparison comparison) {
    text(comparison.end() == null ? "{\"key\":" : "{\"start\":");
    JsonBytes.write(json, comparison.key());
    if (comparison.end() != null) {
      text(",\"end\":");
      JsonBytes.write(json, comparison.end());
    }
    if (comparison.relation() != Relation.EQUAL) {
      member("op", quoted(comparison.relation().symbol()));
    }
    String target = comparison.target().name().toLowerCase(Locale.ROOT);
    switch (comparison.target()) {
      case VALUE -> bytesIfPresent(target, Objects.requireNonNull(comparison.value()));
      case EXISTS -> member(target, Boolean.toString(comparison.number() != 0));
      case DIGEST -> member(target, quoted(RangeDigest.text(comparison.number())));
      case NUMBER, VERSION, CREATE_REVISION, MOD_REVISION, LEASE, COUNT ->
          member(target, Long.toString(comparison.number()));
    }
    text("}");
  }

  private void bytesIfPresent(String name, byte @Nullable [] bytes) {
    if (bytes != null) {
      member(name, "");
      JsonBytes.writeBounded(json, bytes);
    }
  }

  private void member(String name, String literal) {
    text(",\"" + name + "\":" + literal);
  }

  private static String quoted(String text) {
    return '"' + text + '"';
  }

  private void text(String ascii) {
    json.write(ascii.getBytes(US_ASCII));
  }
}
