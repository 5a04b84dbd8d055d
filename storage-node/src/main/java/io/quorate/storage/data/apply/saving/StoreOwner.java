package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.StoreHandle;
import java.util.concurrent.CancellationException;

/** The {@link GroupStateMachine}, as the classes that save, load and maintain its store see it. */
public interface StoreOwner {
  /** The store that is in use; it may be closed. */
  StoreHandle handle();

  /** Puts a loaded store into use; on the apply thread. */
  void replaceBy(StoreHandle loaded);

  void fail(Throwable error);

  boolean hasFailed();

  boolean isClosed();

  /** Cancels background work on a store that was closed or replaced. */
  default void requireInUse(StoreHandle store) {
    if (isClosed() || handle() != store) {
      throw new CancellationException("the store was closed");
    }
  }
}
