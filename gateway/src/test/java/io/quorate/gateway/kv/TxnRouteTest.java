package io.quorate.gateway.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.batch.FakePlane;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions of a tenant with large values, whose lists have filled its response buffer. */
final class TxnRouteTest {
  private static final int TENANT = 2;
  private static final byte[] KEY = {'k'};
  private static final Entry LARGE = new Entry(KEY, new byte[1 << 20], 7, 7, 1);
  private static final TxnStep PUT = new TxnStep.Put(KEY, new byte[500], Lifetime.ofLease(0));
  private static final TxnStep GET = new TxnStep.Get(KEY, false);

  private final FakePlane fake = new FakePlane();
  private final DataPlane plane = fake.plane();

  @BeforeEach
  void fillTheBuffer() {
    var _ = plane.dispatcher().get(TENANT, KEY, 0, false, false, plane.deadline());
    fake.serveReads(read -> new ReadResult.Found(LARGE));
    plane.answers().of(TENANT).sending(plane.answers().limitBytes(), Promise.promise().future());
  }

  private Future<Outcome.Committed> commit(List<TxnStep> success, List<TxnStep> failure) {
    Principal caller = TestCatalogs.principal(TENANT, "t", Set.of(Role.OWNER));
    Compare exists = Compare.existence(KEY, Compare.Relation.EQUAL, true);
    return new TxnRoute(plane, new RangeDeletionJournal(lines -> Future.succeededFuture()))
        .commit(
            caller,
            null,
            RequestKey.of(caller, ""),
            new Txn(List.of(exists), success, failure),
            plane.deadline());
  }

  @Test
  void anUpdateThatReadsOnlyAfterAConflictIsServed() {
    Future<Outcome.Committed> update = commit(List.of(PUT), List.of(GET));

    fake.serveWrite(new Outcome.Committed(true, 8, List.of(new StepResult.Written(7, 2))));

    assertThat(update.succeeded()).isTrue();
  }

  @Test
  void aConflictWhoseValueDoesNotFitIsReportedAsNotApplied() {
    Future<Outcome.Committed> update = commit(List.of(PUT), List.of(GET));

    fake.serveWrite(new Outcome.Committed(false, 7, List.of(new StepResult.Got(LARGE))));

    assertThat(Problems.codeOf(update.cause())).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void aBranchThatReadsAndWritesIsRejectedUnsent() {
    assertThatThrownBy(() -> commit(List.of(GET, PUT), List.of()))
        .hasMessageContaining("the response buffer is full");
    assertThatThrownBy(() -> commit(List.of(), List.of(GET, PUT)))
        .hasMessageContaining("the response buffer is full");
  }
}
