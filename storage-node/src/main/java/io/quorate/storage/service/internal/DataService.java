package io.quorate.storage.service.internal;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.rpc.FrameMeters;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.group.WaitingCalls;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.server.GrpcServer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hot path: the stream {@code Data/Exchange} and its unary forms, {@code Data/Write} and {@code
 * Data/Read}. A frame is passed to its group unchanged, and the reply frame is encoded by the
 * thread that has the results, so that event loops only do I/O.
 */
public final class DataService implements Service {
  private static final Logger LOG = LoggerFactory.getLogger(DataService.class);

  private final Groups groups;
  private final MemoryBudget memory;
  private final FrameMeters writes;
  private final FrameMeters reads;
  private final FrameMeters watches;

  public DataService(Groups groups, MemoryBudget memory, MeterRegistry registry) {
    this.memory = memory;
    this.groups = groups;
    this.writes = new FrameMeters(registry, "write");
    this.reads = new FrameMeters(registry, "read");
    this.watches = new FrameMeters(registry, "watch");
  }

  @Override
  public void bind(GrpcServer server) {
    DataStream.Frames frames = new DataStream.Frames(this::write, this::read, this::watch);
    server.callHandler(
        Methods.DATA_EXCHANGE.server(), call -> DataStream.accept(call, frames, memory));
    unary(server, Methods.DATA_WRITE, ErrorCode.OUTCOME_UNKNOWN, frames.write());
    unary(server, Methods.DATA_READ, ErrorCode.DEADLINE_EXCEEDED, frames.read());
  }

  private static void unary(
      GrpcServer server,
      Method<Buffer, Buffer> method,
      ErrorCode onDeadline,
      DataStream.FrameHandler handler) {
    InboundCall.serve(
        server,
        method,
        onDeadline,
        (call, message) ->
            handler.handle(
                CallFrames.reader(message),
                ReplyFormat.of(call::hasHeader),
                reply -> call.reply(CallFrames.message(reply))));
  }

  private void write(ByteReader frame, ReplyFormat format, Consumer<ByteWriter> out) {
    PendingReply<Outcome> pending =
        new PendingReply<>(writes, format, out, format.outcomeWriter(), 256);
    pending.run(() -> {
      int patienceMs = WriteFrames.readPatience(frame);
      WriteFrames.Request request = WriteFrames.readRequest(frame);
      Group group = serving(request.groupId());
      pending.began(group, request.operations().size());
      if (request.tag() != null) {
        pending.writer =
            (reply, to) -> format.outcomeWriter().accept(reply, group.seen().write(to));
      }
      group.write(request, patienceMs, pending);
    });
  }

  private void read(ByteReader frame, ReplyFormat format, Consumer<ByteWriter> out) {
    read(frame, new PendingReply<>(reads, format, out, ReadFrames::writeReply, 4_096));
  }

  private void watch(ByteReader frame, ReplyFormat format, Consumer<ByteWriter> out) {
    read(frame, new PendingReply<>(watches, format, out, ReadFrames::writeReply, 512));
  }

  private void read(ByteReader frame, PendingReply<ReadResult> pending) {
    pending.run(() -> {
      int patienceMs = WriteFrames.readPatience(frame);
      ReadFrames.Request request = ReadFrames.readRequest(frame);
      if (request.withAuthors()) {
        pending.writer = ReadFrames::writeReplyWithAuthors;
      }
      if (pending.meters == watches
          && !(request.operations().size() == 1
              && request.operations().get(0) instanceof ReadOperation.Changes)) {
        throw new MalformedException("a watch frame asks for changes, once");
      }
      Group group = serving(request.groupId());
      pending.began(group, request.operations().size());
      if (request.waitMs() == 0) {
        group.read(request, patienceMs, pending);
      } else {
        new WaitingCalls(group, request.waitMs()).read(request, pending);
      }
    });
  }

  private Group serving(String groupId) {
    return groups
        .serving(groupId)
        .orElseThrow(() -> ErrorCode.NOT_LEADER.error(groups.whyNotServing(groupId)));
  }

  /** The reply to one frame, encoded by the thread that has the results. */
  private static final class PendingReply<T> implements Consumer<Reply<T>> {
    private final FrameMeters meters;
    private final ReplyFormat format;
    private final Consumer<ByteWriter> out;

    private final int usualBytes;
    private BiConsumer<Reply<T>, ByteWriter> writer;
    private long beganNanos;
    private long quorumTripNanos;
    private int operations;

    PendingReply(
        FrameMeters meters,
        ReplyFormat format,
        Consumer<ByteWriter> out,
        BiConsumer<Reply<T>, ByteWriter> writer,
        int usualBytes) {
      this.meters = meters;
      this.format = format;
      this.out = out;
      this.writer = writer;
      this.usualBytes = usualBytes;
    }

    /** Runs the frame's work, and sends any exception as an error reply. */
    void run(Runnable work) {
      try {
        work.run();
      } catch (MalformedException e) {
        send(new Reply.Failed<>(ErrorCode.INVALID_ARGUMENT, "malformed frame: " + e.getMessage()));
      } catch (QuorateException e) {
        send(new Reply.Failed<>(e.code(), e.detail()));
      } catch (RuntimeException e) {
        LOG.error("a frame failed", e);
        send(new Reply.Failed<>(ErrorCode.INTERNAL, "internal error; the node's log says more"));
      }
    }

    void began(Group group, int count) {
      quorumTripNanos = group.replica().quorumTripNanos();
      operations = count;
      beganNanos = meters.began();
    }

    /** The operations of the frame, where each key of a sorted block counts as one. */
    private int operationsOf(Reply<T> reply) {
      int count = operations;
      if (reply instanceof Reply.Results<T> applied) {
        for (T result : applied.results()) {
          if (result instanceof Outcome.Ingested block) {
            count += block.written() + block.skipped() - 1;
          }
        }
      }
      return count;
    }

    @Override
    public void accept(Reply<T> reply) {
      long micros = (System.nanoTime() - beganNanos) / 1_000;
      Reply<T> known = format.withReport(reply, quorumTripNanos);
      send(format.hasTimes() ? known.within(micros) : known.withoutTimes());
      meters.answered(beganNanos, operationsOf(reply));
    }

    private void send(Reply<T> reply) {
      ByteWriter frame = new ByteWriter(usualBytes);
      writer.accept(reply, frame);
      out.accept(frame);
    }
  }
}
