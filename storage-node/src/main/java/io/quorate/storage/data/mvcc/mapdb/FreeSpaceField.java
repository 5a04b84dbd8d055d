package io.quorate.storage.data.mvcc.mapdb;

import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicLong;
import org.mapdb.StoreDirect;

/**
 * Sets MapDB's count of free bytes, for which it has no API. Otherwise MapDB counts them at the
 * first use by walking its free lists. That blocks writes for a time that grows with the file, and
 * may never end if a list is damaged.
 */
final class FreeSpaceField {
  private FreeSpaceField() {}

  static void set(StoreDirect store, long freeBytes) {
    try {
      Field field = StoreDirect.class.getDeclaredField("freeSize");
      field.setAccessible(true);
      ((AtomicLong) field.get(store)).set(freeBytes);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of MapDB counts free space differently", e);
    }
  }
}
