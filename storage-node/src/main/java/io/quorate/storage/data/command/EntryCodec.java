package io.quorate.storage.data.command;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Limits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The encoding of a log entry; golden vectors in the test resources keep it stable.
 *
 * <pre>
 * entry          = format:u8=1 stampMs:i64 count:i32 (length:varint command){count}
 *                | format:u8=2 stampMs:i64 wallMs:i64 count:i32 (length:varint command){count}
 *                | format:u8=3 and the rest of format 2; it keeps request ids, and wallMs may be 0
 * command        = kind:u8 body
 * data       (1) = the bytes of OperationCodec, as the gateway made them
 * assign     (2) = tenant:varint first:varint last:varint epoch:varint owned:u8
 * compact    (3) = revision:varint
 * checkpoint (4) = previousIndex:varint previousChecksum:i64
 * transact   (5) = count:varint (key:bytes modRevision:varint){count}
 *                  count:varint (0 key:bytes value:bytes | 1 key:bytes){count}
 * expire     (6) = upToMs:varint limit:varint [1 (stamped) [count:varint sparedTenant:varint{count}]]
 * remove     (7) = tenant:varint limit:varint
 * raise      (8) = floor:varint certainUpTo:varint
 * keyspace   (9) = keyspace:varint revision:varint
 * move      (10) = the protobuf message MoveCommand
 * commit    (11) = the protobuf message CommitCommand
 * erase     (12) = step:u8
 * limit     (13) = bytes:varint pacedBytes:varint isDiskFull:u8
 * pause     (14) = step:u8 tenant:varint jobId:varint catalogRevision:varint
 * frame     (15) = id:i64 logged:bytes, a little-endian set of bits
 * </pre>
 *
 * The reader is strict: an unknown format or kind, a value out of bounds or a trailing byte is a
 * {@link MalformedException}. A replica that meets one must stop, since skipping a command would
 * make its state diverge.
 */
public final class EntryCodec {
  static final int FORMAT = 1;
  static final int FORMAT_WITH_WALL_TIME = 2;
  static final int FORMAT_KEEPING_REQUEST_IDS = 3;
  static final int HEADER_BYTES = 13;

  private EntryCodec() {}

  public static LogEntry read(byte[] entry) {
    ByteReader in = new ByteReader(entry);
    int format = in.u8();
    if (format < FORMAT || format > FORMAT_KEEPING_REQUEST_IDS) {
      throw new MalformedException("entry format " + format + " is not known");
    }
    long stampMs = in.i64();
    long wallMs = format == FORMAT ? 0 : in.i64();
    if (wallMs < (format == FORMAT_WITH_WALL_TIME ? 1 : 0)) {
      throw new MalformedException("an entry with wall-clock time " + wallMs);
    }
    int count = in.i32();
    // Each command takes two bytes at least: its length and its kind.
    if (stampMs < 0 || count < 0 || count > in.remaining() / 2) {
      throw new MalformedException("an entry of " + count + " commands, stamped " + stampMs);
    }
    List<Command> commands = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      commands.add(command(in.slice(in.boundedVarint("length of command", in.remaining()))));
    }
    in.end();
    return new LogEntry(stampMs, wallMs, commands, format == FORMAT_KEEPING_REQUEST_IDS);
  }

  /** The command's bytes after its kind. */
  static byte[] body(Command command) {
    ByteWriter out = new ByteWriter(64);
    ByteWriter body =
        switch (command.kind()) {
          case DATA -> out.raw(((Command.Data) command).encode());
          case ASSIGN_SHARDS -> {
            Command.AssignShards assign = (Command.AssignShards) command;
            out.varint(assign.tenantId()).varint(assign.firstShard()).varint(assign.lastShard());
            yield out.varint(assign.epoch()).u8(assign.owned() ? 1 : 0);
          }
          case MOVE -> out.raw(((Command.Move) command).step().toByteArray());
          case COMMIT_STEP -> out.raw(((Command.CommitStep) command).step().toByteArray());
          case ERASE -> out.u8(((Command.Erase) command).step().code);
          case LIMIT_DELETIONS -> {
            Command.LimitDeletions limit = (Command.LimitDeletions) command;
            yield out.varint(limit.bytes())
                .varint(limit.pacedBytes())
                .u8(limit.isDiskFull() ? 1 : 0);
          }
          case PAUSE -> {
            Command.Pause pause = (Command.Pause) command;
            out.u8(pause.step().code).varint(pause.tenantId());
            yield out.varint(pause.jobId()).varint(pause.catalogRevision());
          }
          case FRAME -> {
            Command.Frame frame = (Command.Frame) command;
            yield out.i64(frame.id()).bytes(frame.logged().toByteArray());
          }
          case COMPACT -> out.varint(((Command.Compact) command).revision());
          case COMPACT_KEYSPACE -> {
            Command.CompactKeyspace compact = (Command.CompactKeyspace) command;
            yield out.varint(compact.keyspace()).varint(compact.revision());
          }
          case CHECKPOINT -> {
            Command.Checkpoint checkpoint = (Command.Checkpoint) command;
            yield out.varint(checkpoint.previousIndex()).i64(checkpoint.previousChecksum());
          }
          case CATALOG_UPDATE -> catalogUpdate((Command.CatalogUpdate) command, out);
          case EXPIRE -> {
            Command.Expire expire = (Command.Expire) command;
            out.varint(expire.upToMs()).varint(expire.limit());
            if (expire.isStamped()) {
              out.u8(1);
            }
            yield expire.spared().isEmpty()
                ? out
                : out.list(expire.spared(), (id, to) -> to.varint(id));
          }
          case REMOVE_TENANT -> {
            Command.RemoveTenant remove = (Command.RemoveTenant) command;
            yield out.varint(remove.tenantId()).varint(remove.limit());
          }
          case RAISE_REVISION -> {
            Command.RaiseRevision raise = (Command.RaiseRevision) command;
            yield out.varint(raise.floor()).varint(raise.certainUpTo());
          }
        };
    return body.toByteArray();
  }

  private static Command command(ByteReader in) {
    Command.Kind kind = Command.Kind.ofCode(in.u8());
    try {
      Command command =
          switch (kind) {
            case DATA -> Command.Data.read(in);
            case ASSIGN_SHARDS -> assign(in);
            case MOVE -> new Command.Move(MoveCommand.parseFrom(in.rest()));
            case COMMIT_STEP -> Command.CommitStep.of(CommitCommand.parseFrom(in.rest()));
            case ERASE -> new Command.Erase(Command.Erase.Step.ofCode(in.u8()));
            case LIMIT_DELETIONS -> new Command.LimitDeletions(in.varint(), in.varint(), in.flag());
            case PAUSE ->
                new Command.Pause(
                    Command.Pause.Step.ofCode(in.u8()),
                    in.boundedVarint("tenant", Integer.MAX_VALUE),
                    in.varint(),
                    in.varint());
            case FRAME ->
                new Command.Frame(
                    in.i64(),
                    BitSet.valueOf(in.bytes("logged operations", Limits.MAX_FRAME_OPERATIONS)));
            case COMPACT -> new Command.Compact(in.varint());
            case COMPACT_KEYSPACE -> new Command.CompactKeyspace(in.varint(), in.varint());
            case CHECKPOINT -> new Command.Checkpoint(in.varint(), in.i64());
            case CATALOG_UPDATE -> catalogUpdate(in);
            case EXPIRE ->
                new Command.Expire(
                    in.varint(),
                    in.boundedVarint("limit", Limits.MAX_EXPIRE_STEP),
                    in.remaining() > 0 && in.peek() == 1 && in.flag(),
                    in.remaining() == 0 ? List.of() : spared(in));
            case REMOVE_TENANT ->
                new Command.RemoveTenant(
                    in.boundedVarint("tenant", Integer.MAX_VALUE),
                    in.boundedVarint("limit", Limits.MAX_DELETE_STEP));
            case RAISE_REVISION -> new Command.RaiseRevision(in.varint(), in.varint());
          };
      in.end();
      return command;
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw new MalformedException("command " + kind + ": " + e.getMessage());
    }
  }

  private static List<Integer> spared(ByteReader in) {
    List<Integer> tenants =
        in.list("tenants", in.remaining(), id -> id.boundedVarint("tenant", Integer.MAX_VALUE));
    if (tenants.isEmpty()) {
      throw new MalformedException("an empty list of spared tenants");
    }
    return tenants;
  }

  private static Command assign(ByteReader in) {
    return new Command.AssignShards(
        in.boundedVarint("tenant", Integer.MAX_VALUE),
        in.boundedVarint("first shard", Shards.MAX_SHARDS - 1),
        in.boundedVarint("last shard", Shards.MAX_SHARDS - 1),
        in.varint(),
        in.flag());
  }

  private static ByteWriter catalogUpdate(Command.CatalogUpdate update, ByteWriter out) {
    out.list(update.guards(), (guard, to) -> to.bytes(guard.key()).varint(guard.modRevision()));
    return out.list(
        update.mutations(),
        (mutation, to) -> {
          to.u8(mutation.delete() ? 1 : 0).bytes(mutation.key());
          if (!mutation.delete()) {
            to.bytes(mutation.value());
          }
        });
  }

  private static Command catalogUpdate(ByteReader in) {
    return new Command.CatalogUpdate(
        in.list(
            "guards",
            Command.CatalogUpdate.MAX_KEYS,
            guard -> new Command.Guard(guard.bytes("key", Limits.MAX_KEY_BYTES), guard.varint())),
        in.list("mutations", Command.CatalogUpdate.MAX_KEYS, EntryCodec::mutation));
  }

  private static Command.Mutation mutation(ByteReader in) {
    boolean delete = in.flag();
    byte[] key = in.bytes("key", Limits.MAX_KEY_BYTES);
    byte[] value = delete ? new byte[0] : in.bytes("value", Limits.MAX_EARLIER_VALUE_BYTES);
    return new Command.Mutation(key, delete, value);
  }
}
