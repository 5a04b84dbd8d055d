package io.quorate.storage.data.command;

import io.quorate.proto.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Batches commands into one log entry. It takes operations both as the gateway's bytes and in
 * decoded form, so that the leader neither encodes nor decodes them again. Not thread-safe.
 */
public final class EntryBuilder {
  private final List<Command> commands = new ArrayList<>();
  // In the order of the commands, without their kinds.
  private final List<byte[]> bodies = new ArrayList<>();
  private long bodyBytes;

  /**
   * Adds a write.
   *
   * @param operation the operation's bytes, valid by OperationCodec; not copied until {@link
   *     #build}
   * @param decoded what OperationCodec read from them
   */
  public void add(byte[] operation, Command.Data decoded) {
    commands.add(decoded);
    bodies.add(operation);
    bodyBytes += operation.length;
  }

  public void add(Command command) {
    byte[] bytes = EntryCodec.body(command);
    commands.add(command);
    bodies.add(bytes);
    bodyBytes += bytes.length;
  }

  /** The approximate size of the entry. */
  public long bytes() {
    return EntryCodec.HEADER_BYTES + bodyBytes;
  }

  /**
   * Encodes the entry.
   *
   * @param wallMs the leader's Unix time; 0 for format 1, which replicas of all versions can read
   */
  public Built build(long stampMs, long wallMs) {
    return build(stampMs, wallMs, false);
  }

  /** Encodes the entry, in format 3 if it {@linkplain LogEntry#keepsRequestIds keeps ids}. */
  public Built build(long stampMs, long wallMs, boolean keepsRequestIds) {
    // Allocate the exact size to avoid copying: an entry may have megabytes.
    long size = bytes() + (wallMs == 0 && !keepsRequestIds ? 0 : Long.BYTES);
    for (byte[] body : bodies) {
      size += ByteWriter.varintBytes(body.length + 1) + 1;
    }
    ByteWriter out = new ByteWriter(Math.toIntExact(size));
    if (keepsRequestIds) {
      out.u8(EntryCodec.FORMAT_KEEPING_REQUEST_IDS).i64(stampMs).i64(wallMs);
    } else if (wallMs == 0) {
      out.u8(EntryCodec.FORMAT).i64(stampMs);
    } else {
      out.u8(EntryCodec.FORMAT_WITH_WALL_TIME).i64(stampMs).i64(wallMs);
    }
    out.i32(commands.size());
    for (int i = 0; i < bodies.size(); i++) {
      byte[] body = bodies.get(i);
      out.varint(body.length + 1L).u8(commands.get(i).kind().code).raw(body);
    }
    return new Built(out.finish(), new LogEntry(stampMs, wallMs, commands, keepsRequestIds));
  }

  /** An encoded entry with its decoded form, as {@link EntryCodec#read} would return it. */
  public record Built(byte[] bytes, LogEntry entry) {}
}
