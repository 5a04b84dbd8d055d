package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.etcd.v3.Event;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the tenant equal to the source at the position of a watch.
 *
 * <p>A pass over all keys reads each page at the position of that moment, and applies the watch's
 * events between the pages. So it needs no old revision, and survives the source's compactions
 * however long it takes. Not thread-safe.
 */
final class Mirror implements AutoCloseable {

  /** Kubernetes' API server panics if this key disappears under it, so it is part of any prefix. */
  static final ByteString KUBERNETES_COMPACTION = ByteString.copyFromUtf8("compact_rev_key");

  /** A key that Quorate can't store. */
  static final class UnfitKey extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnfitKey(String message) {
      super(message);
    }
  }

  private final Source source;
  private final Target target;
  private final Prefix prefix;
  private final SourceWatch watch;
  private final SourcePages pages;
  private final LeaseIndex leased;
  private long puts;

  Mirror(Source source, Target target, Prefix prefix, SourceWatch watch, LeaseIndex leased) {
    this.source = source;
    this.target = target;
    this.prefix = prefix;
    this.watch = watch;
    this.pages = new SourcePages(source, prefix);
    this.leased = leased;
  }

  /** The revision of the source that the tenant has reached. */
  long position() {
    return watch.position();
  }

  /** The number of puts within the prefix that the watch has delivered. */
  long puts() {
    return puts;
  }

  /** Applies all changes that the source has acknowledged. */
  void catchUp() {
    catchUp(source.revision(), () -> {});
  }

  /**
   * Applies the changes up to a revision at least.
   *
   * @param afterEvents is called regularly; the tenant may not have reached the position then
   */
  void catchUp(long revision, Runnable afterEvents) {
    while (watch.position() < revision || !watch.isBetweenRevisions()) {
      watch.next().forEach(this::apply);
      afterEvents.run();
    }
    target.flush();
  }

  private void apply(Event event) {
    KeyValue row = event.getKv();
    if (!prefix.has(row.getKey())) {
      return;
    }
    if (event.getType() == Event.Type.PUT) {
      puts++;
      requireFit(row);
      target.put(row.getKey(), row.getValue(), leased.put(row));
    } else if (fits(row.getKey())) {
      leased.remove(row.getKey());
      target.delete(row.getKey());
    }
  }

  private static boolean fits(ByteString key) {
    return key.size() <= Limits.MAX_KEY_BYTES && !key.equals(Target.MARKER);
  }

  static void requireFit(KeyValue row) {
    if (!fits(row.getKey()) || row.getValue().size() > Limits.MAX_VALUE_BYTES) {
      throw new UnfitKey(
          "Quorate can't store the key %s: %s. Delete or change it in etcd"
              .formatted(
                  Prefix.show(row.getKey()),
                  row.getKey().equals(Target.MARKER)
                      ? "the migration uses that name itself"
                      : "a key has at most 4 KiB, and a value 1.5 MiB"));
    }
  }

  /** A page of a pass. {@code next} is where the next one starts, and empty after the last. */
  record Page(List<KeyValue> rows, ByteString next) {}

  /** Makes the tenant's keys from {@code start} on equal to the source's, for one page. */
  Page copy(ByteString start) {
    Page page = merge(start, row -> target.put(row.getKey(), row.getValue(), 0), target::delete);
    target.flush();
    // The comparison notes them too, but too small a heap should not cost a whole copy.
    page.rows().forEach(leased::put);
    return page;
  }

  /** Compares one page, and notes its keys with a lease. */
  Page compare(ByteString start) {
    Page page =
        merge(
            start,
            row -> differs(row.getKey(), "is missing or different in the tenant"),
            extra -> differs(extra, "is only in the tenant"));
    page.rows().forEach(leased::put);
    return page;
  }

  private static void differs(ByteString key, String how) {
    throw new CliException(
        ExitCode.DIFFERENT,
        "the key %s %s; if no client uses the tenant, add --repair to overwrite it with etcd's keys"
            .formatted(Prefix.show(key), how));
  }

  private Page merge(ByteString start, Consumer<KeyValue> wanted, Consumer<ByteString> extra) {
    catchUp();
    RangeResponse read = pages.read(start, watch.position());
    List<KeyValue> rows = read.getKvsList();
    rows.forEach(Mirror::requireFit);
    ByteString next = SourcePages.next(read);
    int index = 0;
    for (Iterator<io.quorate.client.KeyValue> own = target.scan(start, next); own.hasNext(); ) {
      io.quorate.client.KeyValue stored = own.next();
      ByteString key = Target.wrap(stored.key());
      while (index < rows.size() && Prefix.ORDER.compare(rows.get(index).getKey(), key) < 0) {
        wanted.accept(rows.get(index++));
      }
      if (index < rows.size() && rows.get(index).getKey().equals(key)) {
        KeyValue row = rows.get(index++);
        if (!row.getValue().equals(Target.wrap(stored.requireValue()))
            || !stored.end().equals(Entry.End.NEVER)) {
          wanted.accept(row);
        }
      } else if (!key.equals(Target.MARKER)) {
        extra.accept(key);
      }
    }
    rows.subList(index, rows.size()).forEach(wanted);
    return new Page(rows, next);
  }

  /** Copies Kubernetes' record of its compactions, if that lies outside the prefix. */
  void copyKubernetesCompaction() {
    if (!prefix.has(KUBERNETES_COMPACTION)) {
      source
          .range(RangeRequest.newBuilder().setKey(KUBERNETES_COMPACTION))
          .getKvsList()
          .forEach(row -> target.put(row.getKey(), row.getValue(), 0));
    }
  }

  @Override
  public void close() {
    watch.close();
  }
}
