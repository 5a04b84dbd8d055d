package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.etcd.v3.Event;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.RangeResponse;
import java.util.function.Consumer;

/**
 * Finds the writes that etcd has taken behind the fence, such as those of the role {@code root}.
 * They are never applied, because the tenant belongs to its clients by then.
 */
final class LateWrites {
  static final String ADVICE =
      "Stop etcd's writers. Then go back with --unfence and migrate into a new tenant, or, if clients already use this one, copy the changes by hand";

  private LateWrites() {}

  /** Throws if the prefix has changed since the checkpoint, except by the end of a lease. */
  static void requireNone(
      Source source, Prefix prefix, MigrationState state, Consumer<String> warnings) {
    long revision = source.revision();
    try (SourceWatch watch =
        new SourceWatch(
            source, state.revision(), () -> MigrationChecks.requireNotRestored(state, source))) {
      watch.includePrevious();
      while (watch.position() < revision) {
        watch.next().stream()
            .filter(event -> prefix.has(event.getKv().getKey()))
            .forEach(LateWrites::check);
      }
    } catch (SourceException e) {
      if (!e.says(SourceException.COMPACTED)) {
        throw e;
      }
      requireNoNewerKey(new SourcePages(source, prefix), state.revision());
      warnings.accept(
          "warning: etcd has compacted its changes since the switch; it has no newer key, but deletions can't be checked");
    }
  }

  private static void check(Event event) {
    if (event.getType() == Event.Type.PUT) {
      throw found("a put", event.getKv());
    } else if (!event.hasPrevKv()) {
      throw SourceWatch.compacted();
    } else if (event.getPrevKv().getLease() == 0) {
      throw found("a deletion", event.getKv());
    }
  }

  private static void requireNoNewerKey(SourcePages pages, long revision) {
    ByteString cursor = ByteString.EMPTY;
    do {
      RangeResponse page = pages.read(cursor, 0);
      for (KeyValue row : page.getKvsList()) {
        if (row.getModRevision() > revision) {
          throw found("a put", row);
        }
      }
      cursor = SourcePages.next(page);
    } while (!cursor.isEmpty());
  }

  private static CliException found(String write, KeyValue row) {
    return CliException.conflict(
        "etcd has taken %s of the key %s after the switch, at revision %s; the tenant lacks it, and any later write. %s"
            .formatted(write, Prefix.show(row.getKey()), row.getModRevision(), ADVICE));
  }
}
