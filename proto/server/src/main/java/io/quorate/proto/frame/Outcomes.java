package io.quorate.proto.frame;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;

/**
 * Encoding of an {@link Outcome}, in replies and in a group's deduplication table.
 *
 * <pre>
 * outcome  = 0 mod:varint create:varint version:varint | 1 revision:varint count:varint more:u8
 *          | 2 mod:varint | 3 error:u8
 *          | 4 succeeded:u8 revision:varint count:varint step{count}
 *          | 5 succeeded:u8 step:varint error:u8 | 6 revision:varint ttlMs:varint
 *          | 7 revision:varint written:varint skipped:varint | 8 revision:varint
 *          | 9 succeeded:u8 revision:varint count:varint step{count} transaction:varint
 *            count:varint revision:varint{count}
 *          | 10 error:u8 detail:string (only in replies to callers that request details)
 * step     = 0 (got nothing) | 1 entry (got) | 2 create:varint version:varint (written)
 *          | 3 count:varint (deleted) | 4 value:i64 create:varint version:varint (counted)
 *          | 5 count:varint more:u8 rows:varint entry{rows} (range)
 *          | 6 succeeded:u8 count:varint step{count} (nested)
 * </pre>
 */
public final class Outcomes {
  private static final int WRITTEN = 0;
  private static final int DELETED = 1;
  private static final int CONDITION_FAILED = 2;
  private static final int REFUSED = 3;
  private static final int COMMITTED = 4;
  private static final int STEP_REFUSED = 5;
  private static final int LEASED = 6;
  private static final int INGESTED = 7;
  private static final int REVISED = 8;
  private static final int COMMITTED_IN_GROUPS = 9;
  private static final int REFUSED_WITH_DETAIL = 10;
  private static final int MAX_DETAIL_BYTES = 1 << 10;

  private Outcomes() {}

  /** Appends the outcome to the writer, without the detail of a rejection. */
  public static ByteWriter write(Outcome outcome, ByteWriter out) {
    return switch (outcome.kind()) {
      case WRITTEN -> {
        Outcome.Written written = (Outcome.Written) outcome;
        out.u8(WRITTEN).varint(written.modRevision()).varint(written.createRevision());
        yield out.varint(written.version());
      }
      case DELETED -> {
        Outcome.Deleted deleted = (Outcome.Deleted) outcome;
        out.u8(DELETED).varint(deleted.revision()).varint(deleted.count());
        yield out.u8(deleted.more() ? 1 : 0);
      }
      case INGESTED -> {
        Outcome.Ingested ingested = (Outcome.Ingested) outcome;
        out.u8(INGESTED).varint(ingested.revision()).varint(ingested.written());
        yield out.varint(ingested.skipped());
      }
      case LEASED -> {
        Outcome.Leased leased = (Outcome.Leased) outcome;
        yield out.u8(LEASED).varint(leased.revision()).varint(leased.ttlMs());
      }
      case REVISED -> out.u8(REVISED).varint(((Outcome.Revised) outcome).revision());
      case CONDITION_FAILED ->
          out.u8(CONDITION_FAILED).varint(((Outcome.ConditionFailed) outcome).modRevision());
      case COMMITTED -> {
        Outcome.Committed committed = (Outcome.Committed) outcome;
        boolean isInGroups = committed.transactionId() != 0;
        out.u8(isInGroups ? COMMITTED_IN_GROUPS : COMMITTED).u8(committed.succeeded() ? 1 : 0);
        StepResults.write(committed.results(), out.varint(committed.revision()));
        yield isInGroups
            ? out.varint(committed.transactionId())
                .list(committed.stepRevisions(), (revision, to) -> to.varint(revision))
            : out;
      }
      case STEP_REFUSED -> {
        Outcome.StepRefused refused = (Outcome.StepRefused) outcome;
        out.u8(STEP_REFUSED).u8(refused.succeeded() ? 1 : 0).varint(refused.step());
        yield out.u8(refused.code().id());
      }
      case REFUSED -> out.u8(REFUSED).u8(((Outcome.Refused) outcome).code().id());
    };
  }

  /** As {@link #write}, for a caller that can decode the detail of a rejection. */
  static ByteWriter writeWithDetail(Outcome outcome, ByteWriter out) {
    return outcome instanceof Outcome.Refused refused && !refused.detail().isEmpty()
        ? out.u8(REFUSED_WITH_DETAIL).u8(refused.code().id()).string(refused.detail())
        : write(outcome, out);
  }

  public static ByteString encode(Outcome outcome) {
    return ByteString.copyFrom(write(outcome, new ByteWriter(64)).toByteArray());
  }

  /** The reply to a step of a two-phase commit that has one outcome. */
  public static TxnReply reply(Outcome outcome) {
    return TxnReply.newBuilder()
        .addOutcomes(encode(outcome))
        .setDetail(outcome instanceof Outcome.Refused refused ? refused.detail() : "")
        .build();
  }

  /** The one outcome of a reply. */
  public static Outcome of(TxnReply reply) {
    Outcome outcome = decode(reply.getOutcomes(0));
    return outcome instanceof Outcome.Refused refused
        ? new Outcome.Refused(refused.code(), reply.getDetail())
        : outcome;
  }

  public static TxnReply refusal(ErrorCode code) {
    return reply(new Outcome.Refused(code));
  }

  /** Reads an outcome that fills the bytes. */
  public static Outcome decode(ByteString encoded) {
    ByteReader in = new ByteReader(encoded.toByteArray());
    Outcome outcome = read(in);
    in.end();
    return outcome;
  }

  /** Reads one outcome. Bytes may remain in the reader. */
  public static Outcome read(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case WRITTEN -> new Outcome.Written(in.varint(), in.varint(), in.varint());
      case DELETED -> new Outcome.Deleted(in.varint(), in.varint(), in.flag());
      case CONDITION_FAILED -> new Outcome.ConditionFailed(in.varint());
      case REFUSED -> new Outcome.Refused(ErrorCode.ofId(in.u8()));
      case REFUSED_WITH_DETAIL -> {
        Outcome.Refused refused =
            new Outcome.Refused(ErrorCode.ofId(in.u8()), in.string("detail", MAX_DETAIL_BYTES));
        WriteFrames.requireExtension(!refused.detail().isEmpty(), "a detail");
        yield refused;
      }
      case COMMITTED -> new Outcome.Committed(in.flag(), in.varint(), StepResults.read(in));
      case COMMITTED_IN_GROUPS -> {
        Outcome.Committed committed =
            new Outcome.Committed(
                in.flag(),
                in.varint(),
                StepResults.read(in),
                in.varint(),
                in.list("revisions", Limits.MAX_WIDE_OPERATIONS, ByteReader::varint));
        WriteFrames.requireExtension(committed.transactionId() != 0, "a transaction's id");
        yield committed;
      }
      case STEP_REFUSED ->
          new Outcome.StepRefused(
              in.flag(),
              in.boundedVarint("step", Limits.MAX_WIDE_OPERATIONS - 1),
              ErrorCode.ofId(in.u8()));
      case LEASED -> new Outcome.Leased(in.varint(), in.varint());
      case REVISED -> new Outcome.Revised(in.varint());
      case INGESTED ->
          new Outcome.Ingested(
              in.varint(),
              in.boundedVarint("written keys", Limits.MAX_BLOCK_KEYS),
              in.boundedVarint("skipped keys", Limits.MAX_BLOCK_KEYS));
      default -> throw new MalformedException("unknown outcome kind " + kind);
    };
  }
}
