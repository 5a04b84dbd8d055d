package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Translates between a tenant's revisions, which have gaps, and those of a new etcd, which count
 * from 1 in steps of 1.
 */
final class Renumbering {
  /** The tenant's revision for each of etcd's, from 1. */
  private final List<Long> revisions = new ArrayList<>();

  /** Notes the revision in the header of a response. */
  void saw(long revision) {
    long last = revisions.isEmpty() ? 0 : revisions.get(revisions.size() - 1);
    assertThat(revision).as("a header's revision").isGreaterThanOrEqualTo(last);
    if (revision > last) {
      revisions.add(revision);
    }
  }

  /** The current revision in etcd's numbering. */
  long current() {
    return revisions.size();
  }

  /** Revisions that don't exist yet continue without gaps. */
  <M extends Message> M toTenant(M request) {
    return map(
        request,
        revision ->
            revision <= current()
                ? revisions.get((int) revision - 1)
                : revisions.get(revisions.size() - 1) + revision - current());
  }

  /** A revision in a gap has the state of the last one before it. */
  <M extends Message> M toEtcd(M response) {
    return map(
        response,
        revision -> {
          int found = Collections.binarySearch(revisions, revision);
          return found >= 0 ? found + 1L : -found - 1L;
        });
  }

  @SuppressWarnings("unchecked") // A message's builder builds messages of its type.
  private static <M extends Message> M map(M message, LongUnaryOperator translate) {
    Message.Builder builder = message.toBuilder();
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      if (field.getValue() instanceof Message inner) {
        builder.setField(field.getKey(), map(inner, translate));
      } else if (field.getValue() instanceof List<?> items) {
        builder.setField(
            field.getKey(),
            items.stream()
                .map(item -> item instanceof Message inner ? map(inner, translate) : item)
                .toList());
      } else if (field.getValue() instanceof Long revision
          && revision > 0
          && field.getKey().getName().endsWith("revision")) {
        builder.setField(field.getKey(), translate.applyAsLong(revision));
      }
    }
    return (M) builder.build();
  }
}
