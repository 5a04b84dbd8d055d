package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Stamp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the keys that a sorted block creates next to each other, so that one history record
 * stands for all of them. The keys of a run have one revision and one keyspace, and the tree had no
 * other key between them. So every key that is ever found between a run's first and last key was
 * created with the run or after it.
 *
 * <p>The record is the creation of the first key, and its value lists the others:
 *
 * <pre>
 * value = lastKey:bytes (shared:varint suffix:bytes)*    shared with the previous key
 * </pre>
 *
 * No read at a revision needs a creation, so the record may be added after the tree has its keys.
 * It must be added before the revision is published. For the apply thread.
 */
final class CreationRun {
  /** Fewer keys get a record each: an increment spends a scan of the tree on each run. */
  static final int MIN_KEYS = 8;

  private final History history;
  private final List<byte[]> keys = new ArrayList<>();
  private long revision;
  private long keyspace;

  CreationRun(History history) {
    this.history = history;
  }

  /** Adds a new key that directly follows the previous one in the tree. */
  void add(byte[] key, long createdAt) throws IOException {
    long itsKeyspace = Keyspaces.of(key);
    if (createdAt != revision || itsKeyspace != keyspace) {
      end();
      revision = createdAt;
      keyspace = itsKeyspace;
    }
    keys.add(key);
  }

  int size() {
    return keys.size();
  }

  /** Adds the collected keys to the history; the next key begins a new run. */
  void end() throws IOException {
    if (keys.size() >= MIN_KEYS) {
      history.addRun(keys.get(0), encode(), revision);
    } else {
      for (int i = 0; i < keys.size(); i++) {
        history.add(keys.get(i), null, revision, Stamp.NONE);
      }
    }
    keys.clear();
  }

  private byte[] encode() {
    ByteWriter out = new ByteWriter(8 * keys.size()).bytes(keys.get(keys.size() - 1));
    for (int i = 1; i < keys.size(); i++) {
      byte[] key = keys.get(i);
      int shared = Arrays.mismatch(keys.get(i - 1), key);
      out.varint(shared).varint(key.length - shared).raw(key, shared, key.length - shared);
    }
    return out.finish();
  }

  static byte[] lastKey(HistoryRecord run) {
    ByteReader in = new ByteReader(run.value());
    return in.bytes("key", in.remaining());
  }

  /** All keys of a run's record, ascending. */
  static List<byte[]> keys(HistoryRecord run) {
    byte[] value = run.value();
    ByteReader in = new ByteReader(value);
    in.skip(in.boundedVarint("length of the last key", value.length));
    List<byte[]> keys = new ArrayList<>();
    byte[] key = run.key();
    keys.add(key);
    while (in.remaining() > 0) {
      int shared = in.boundedVarint("shared bytes", key.length);
      int suffix = in.boundedVarint("length of a suffix", value.length);
      key = Arrays.copyOf(key, shared + suffix);
      System.arraycopy(value, in.skip(suffix), key, shared, suffix);
      keys.add(key);
    }
    return keys;
  }
}
