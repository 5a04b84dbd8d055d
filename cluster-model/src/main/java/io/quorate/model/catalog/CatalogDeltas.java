package io.quorate.model.catalog;

import io.quorate.internal.v1.CatalogDelta;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.model.sharing.ListDiff;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One end of a {@code Catalog/Watch} stream. After the first view, a message has only the records
 * that have changed. Releases without deltas neither request nor send them. Not thread-safe.
 */
public final class CatalogDeltas {
  private @Nullable CatalogView base;

  /** Begins with the view that the receiver has, if any. */
  public CatalogDeltas(@Nullable CatalogView known) {
    base = known;
  }

  /** The request that opens the stream. */
  public WatchCatalogRequest request() {
    CatalogView known = Objects.requireNonNullElse(base, CatalogView.getDefaultInstance());
    return WatchCatalogRequest.newBuilder()
        .setKnownRevision(known.getRevision())
        .setKnownRecoveredAtMs(known.getCluster().getRecoveredAtMs())
        .setAcceptsDeltas(true)
        .setAcceptsConfirmations(true)
        .build();
  }

  /** Returns the message for the next view. */
  public CatalogView encode(CatalogView view) {
    CatalogView previous = base;
    base = view;
    if (previous == null) {
      return view;
    }
    CatalogView.Builder message = view.toBuilder();
    message.getDeltaBuilder().setBaseRevision(previous.getRevision());
    CatalogList.ALL.forEach(list -> encode(list, previous, view, message));
    return message.build();
  }

  private static <T> void encode(
      CatalogList<T> list, CatalogView previous, CatalogView view, CatalogView.Builder message) {
    ListDiff<T> diff = ListDiff.of(list.of(previous), list.of(view));
    message.clearField(list.descriptor());
    int index = 0;
    for (T record : diff.added()) {
      list.insert().at(message, index++, record);
    }
    if (!diff.addedAt().isEmpty() || !diff.removedAt().isEmpty()) {
      message
          .getDeltaBuilder()
          .addListsBuilder()
          .setField(list.field())
          .setBaseSize(diff.before().size())
          .addAllRemovedAt(diff.removedAt())
          .addAllAddedAt(diff.addedAt());
    }
  }

  /**
   * Returns the view that a message stands for.
   *
   * @throws IllegalArgumentException if it is based on another view; then watch again without a
   *     known view
   */
  public CatalogView decode(CatalogView message) {
    CatalogView previous = Objects.requireNonNullElse(base, CatalogView.getDefaultInstance());
    CatalogView view = message;
    if (message.hasDelta()) {
      requireBase(
          previous.getRevision() == message.getDelta().getBaseRevision()
              && previous.getCluster().getClusterId().equals(message.getCluster().getClusterId()));
      CatalogView.Builder next =
          previous.toBuilder()
              .setRevision(message.getRevision())
              .setEpoch(message.getEpoch())
              .setCluster(message.getCluster());
      for (CatalogDelta.ListChange change : message.getDelta().getListsList()) {
        for (CatalogList<?> list : CatalogList.ALL) {
          if (list.field() == change.getField()) {
            decode(list, change, previous, message, next);
          }
        }
      }
      view = next.build();
    }
    base = view;
    return view;
  }

  private static <T> void decode(
      CatalogList<T> list,
      CatalogDelta.ListChange change,
      CatalogView previous,
      CatalogView message,
      CatalogView.Builder next) {

    requireBase(list.of(previous).size() == change.getBaseSize());
    for (int i = change.getRemovedAtCount() - 1; i >= 0; i--) {
      list.remove().accept(next, change.getRemovedAt(i));
    }
    for (int i = 0; i < change.getAddedAtCount(); i++) {
      list.insert().at(next, change.getAddedAt(i), list.of(message).get(i));
    }
  }

  private static void requireBase(boolean matches) {
    if (!matches) {
      throw new IllegalArgumentException("the catalog's changes are based on another view");
    }
  }
}
