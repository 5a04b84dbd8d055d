package io.quorate.gateway.batch;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.function.Function;

/** The data plane of one event loop, for the tenants 2 and 3. A test replies for their group. */
public final class FakePlane {
  private final FakeLoop loop = new FakeLoop();
  private final FakeNodes nodes = new FakeNodes();
  private final DataPlane plane;

  public FakePlane() {
    DispatcherTest.FakeRouting routing = new DispatcherTest.FakeRouting();
    routing.table = DispatcherTest.table("g1", 1, FormatLevel.SUPPORTED.number());
    Dispatcher dispatcher =
        new Dispatcher(
            routing,
            nodes,
            loop,
            BatchLimits.DEFAULTS,
            new GatewayMetrics(new SimpleMeterRegistry()),
            SlowLog.OFF,
            Traces.OFF);
    plane =
        new DataPlane(
            dispatcher,
            null,
            null,
            new BufferBudget(64 << 20),
            (caller, leaseId, deadlineNanos) -> Future.succeededFuture(),
            new TenantMeters(new TestCatalogs(TestCatalogs.view()), () -> RateLimits.NONE),
            new LoopScheduler(loop),
            null,
            5_000);
  }

  public DataPlane plane() {
    return plane;
  }

  /** Replies to reads until no more are sent. */
  public void serveReads(Function<ReadOperation, ReadResult> group) {
    for (loop.advance(20); !nodes.calls.isEmpty(); loop.advance(20)) {
      FakeNodes.Call call = nodes.calls.remove(0);
      call.read(call.reads().stream().map(group).toList());
    }
  }

  /** Replies to the pending write, if one was sent. */
  public void serveWrite(Outcome outcome) {
    loop.advance(20);
    if (!nodes.calls.isEmpty()) {
      nodes.calls.remove(0).answer(Reply.of(outcome));
    }
  }
}
