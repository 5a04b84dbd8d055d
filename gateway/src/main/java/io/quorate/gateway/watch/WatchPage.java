package io.quorate.gateway.watch;

import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes of some groups, transaction by transaction, with the positions before and after them. One
 * page goes to all watchers at the same position, so it is encoded once per format. On its event
 * loop only.
 */
public final class WatchPage {
  private final Positions before;
  private final Positions after;
  private final List<RevisionChanges> transactions;
  private final SharedBuffer events = new SharedBuffer();
  private @Nullable List<Buffer> messages;
  private @Nullable Buffer etcdEvents;

  /** Cache of the last suffix requested, since many watchers may be at the same position. */
  private @Nullable WatchPage rest;

  WatchPage(Positions before, Positions after, List<RevisionChanges> transactions) {
    this.before = before;
    this.after = after;
    this.transactions = transactions;
  }

  /**
   * A group's response to a watch at the position {@code before}.
   *
   * @param part the group's index in the positions
   */
  static WatchPage of(Positions before, int part, ReadResult.Changed changed) {
    List<RevisionChanges> transactions = RevisionChanges.split(before, part, changed);
    return new WatchPage(before, before.with(part, changed.upTo()), transactions);
  }

  /** Concatenates one or more consecutive pages. */
  static WatchPage joined(List<WatchPage> pages) {
    if (pages.size() == 1) {
      return pages.get(0);
    }
    List<RevisionChanges> transactions = new ArrayList<>();
    pages.forEach(page -> transactions.addAll(page.transactions));
    return new WatchPage(pages.get(0).before, pages.get(pages.size() - 1).after, transactions);
  }

  /** Returns the part of this page that a watcher at another position has not received. */
  WatchPage seenFrom(Positions own) {
    if (rest == null || !rest.before.equalTo(own)) {
      rest = after(own);
    }
    return rest;
  }

  private WatchPage after(Positions own) {
    List<RevisionChanges> missing = new ArrayList<>();
    Positions at = own;
    for (RevisionChanges transaction : transactions) {
      int part = transaction.part();
      if (transaction.revision() > own.at(part)) {
        at = at.with(part, Math.max(at.at(part), transaction.at().at(part)));
        missing.add(transaction.withPosition(at));
      }
    }
    return new WatchPage(own, own.farthest(after), missing);
  }

  boolean isEmpty() {
    return transactions.isEmpty();
  }

  Positions before() {
    return before;
  }

  Positions after() {
    return after;
  }

  public List<RevisionChanges> transactions() {
    return transactions;
  }

  /** Returns the page as server-sent events, encoded once. */
  Buffer events(Function<WatchPage, Buffer> encoder) {
    return events.get(() -> encoder.apply(this));
  }

  /** Returns the page as gRPC messages, encoded once. On the heap, since framing copies them. */
  List<Buffer> messages(Function<WatchPage, List<Buffer>> encoder) {
    if (messages == null) {
      messages = encoder.apply(this);
    }
    return messages;
  }

  /** Returns the page as the events of etcd's watch response, encoded once. */
  public Buffer etcdEvents(Function<WatchPage, Buffer> encoder) {
    if (etcdEvents == null) {
      etcdEvents = encoder.apply(this);
    }
    return etcdEvents;
  }
}
