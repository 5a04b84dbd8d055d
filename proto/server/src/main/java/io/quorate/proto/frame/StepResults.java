package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.StepResult;
import java.util.List;

/** Encoding of the results of a transaction's steps, in an outcome of {@link WriteFrames}. */
final class StepResults {
  private static final int NOTHING = 0;
  private static final int GOT = 1;
  private static final int WRITTEN = 2;
  private static final int DELETED = 3;
  private static final int COUNTED = 4;
  private static final int ROWS = 5;
  private static final int NESTED = 6;

  private StepResults() {}

  static ByteWriter write(List<StepResult> results, ByteWriter out) {
    return out.list(results, StepResults::write);
  }

  static List<StepResult> read(ByteReader in) {
    return read(in, 0);
  }

  private static List<StepResult> read(ByteReader in, int depth) {
    if (depth > Limits.MAX_TXN_DEPTH) {
      throw new MalformedException("results are nested too deeply");
    }
    return in.list("results of steps", Limits.MAX_WIDE_OPERATIONS, next -> result(next, depth));
  }

  private static ByteWriter write(StepResult result, ByteWriter out) {
    return switch (result.kind()) {
      case GOT -> {
        Entry entry = ((StepResult.Got) result).entry();
        yield entry == null ? out.u8(NOTHING) : RecordFrames.writeEntry(entry, false, out.u8(GOT));
      }
      case WRITTEN -> {
        StepResult.Written written = (StepResult.Written) result;
        yield out.u8(WRITTEN).varint(written.createRevision()).varint(written.version());
      }
      case DELETED -> out.u8(DELETED).varint(((StepResult.Deleted) result).count());
      case COUNTED -> {
        StepResult.Counted counted = (StepResult.Counted) result;
        out.u8(COUNTED).i64(counted.value());
        yield out.varint(counted.createRevision()).varint(counted.version());
      }
      case ROWS -> {
        StepResult.Rows rows = (StepResult.Rows) result;
        out.u8(ROWS).varint(rows.count()).u8(rows.more() ? 1 : 0);
        yield out.list(rows.entries(), (row, to) -> RecordFrames.writeEntry(row, false, to));
      }
      case NESTED -> {
        StepResult.Nested nested = (StepResult.Nested) result;
        yield write(nested.results(), out.u8(NESTED).u8(nested.succeeded() ? 1 : 0));
      }
    };
  }

  private static Entry entry(ByteReader in) {
    Entry entry = RecordFrames.readEntry(in);
    if (entry.modified() != null) {
      throw new MalformedException("the result of a step must not have a time or an author");
    }
    return entry;
  }

  private static StepResult result(ByteReader in, int depth) {
    int kind = in.u8();
    return switch (kind) {
      case NOTHING -> new StepResult.Got(null);
      case GOT -> new StepResult.Got(entry(in));
      case WRITTEN -> new StepResult.Written(in.varint(), in.varint());
      case DELETED -> new StepResult.Deleted(in.varint());
      case COUNTED -> new StepResult.Counted(in.i64(), in.varint(), in.varint());
      case ROWS ->
          new StepResult.Rows(
              in.varint(),
              in.flag(),
              in.list("rows", Limits.MAX_TXN_RANGE_KEYS, StepResults::entry));
      case NESTED -> new StepResult.Nested(in.flag(), read(in, depth + 1));
      default -> throw new MalformedException("unknown kind of a step's result: " + kind);
    };
  }
}
