package io.quorate.storage.data.mvcc;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;

/**
 * The metadata of a group's state: applied index, revisions, time and checksum. Equal positions on
 * two replicas mean equal states; unequal checksums at equal applied indexes mean that they have
 * diverged.
 *
 * @param appliedIndex the last log index that the state includes; 0 for none
 * @param appliedTerm the term of the entry at that index
 * @param revision the revision of the last write; never decreases
 * @param compactRevision reads at revisions below this are refused
 * @param stampMs the group time: the largest timestamp of the applied entries, in milliseconds
 * @param keys the number of live keys of tenants; internal keys are not counted
 * @param checksum the sum over all live keys of a hash of key and version; order does not matter
 */
public record Position(
    long appliedIndex,
    long appliedTerm,
    long revision,
    long compactRevision,
    long stampMs,
    long keys,
    long checksum) {

  public static final Position EMPTY = new Position(0, 0, 0, 0, 0, 0, 0);

  public Position {
    if (compactRevision > revision) {
      throw new IllegalArgumentException(
          "compactRevision " + compactRevision + " beyond revision " + revision);
    }
  }

  /** This position as a reader of keys with a higher compact revision sees it. */
  public Position withCompactRevision(long higher) {
    return new Position(appliedIndex, appliedTerm, revision, higher, stampMs, keys, checksum);
  }

  /** Writes the components in declaration order, eight bytes each. */
  public void write(ByteWriter out) {
    out.i64(appliedIndex).i64(appliedTerm).i64(revision).i64(compactRevision);
    out.i64(stampMs).i64(keys).i64(checksum);
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws MalformedException if the bytes end early, or the compact revision is above the
   *     revision
   */
  public static Position read(ByteReader in) {
    try {
      return new Position(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()));
    }
  }
}
