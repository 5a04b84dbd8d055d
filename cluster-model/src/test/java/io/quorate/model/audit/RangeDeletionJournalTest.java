package io.quorate.model.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangeDeletionJournalTest {
  private final List<String> written = new ArrayList<>();
  private final RangeDeletionJournal journal = new RangeDeletionJournal(this::write);
  private final List<Actor> actors = new ArrayList<>();
  private boolean isDown;

  private Future<?> write(List<AuditEvent> events) {
    if (isDown) {
      return Future.failedFuture("down");
    }
    events.forEach(event -> actors.add(event.getActor()));
    events.forEach(event ->
        written.add(
            event.getTenant() + " " + event.getTarget() + " " + event.getDetails(1).getValue()));
    return Future.succeededFuture();
  }

  private void delete(String tenant, String prefix, int keys) {
    journal.committed(
        () -> Actor.newBuilder().setTenant(tenant).setSubject("u").build(),
        () -> PriorState.NONE,
        new Txn(
            List.of(), List.of(), List.of(TxnStep.DeleteRange.ofPrefix(prefix.getBytes(UTF_8)))),
        new Outcome.Committed(false, 1, List.of(new StepResult.Deleted(keys))));
  }

  @Test
  void deletionsOfOneRangeShareALine() {
    delete("a", "x y\n", 2);
    delete("a", "x y\n", 3);
    delete("a", "empty/", 0);
    journal.flush();
    journal.flush();

    assertThat(written).containsExactly("a prefix/x%20y%0A 5");
  }

  @Test
  void linesAreRetriedUntilTheCatalogIsBack() {
    isDown = true;
    delete("a", "x", 1);
    journal.flush();
    delete("a", "y", 2);
    journal.flush();
    isDown = false;
    journal.close();

    assertThat(written).containsExactly("a prefix/x 1", "a prefix/y 2");
  }

  @Test
  void aSummaryNamesTheUserAndTheAddress() {
    for (int i = 0; i <= RangeDeletionJournal.MAX_PENDING_PER_TENANT; i++) {
      journal.prefixDeleted(
          actor("eve", "10.0.0.7"), ("p" + i).getBytes(UTF_8), "ok", 1, PriorState.NONE);
    }
    journal.flush();

    assertThat(written).last().isEqualTo("a ranges 1");
    assertThat(actors).containsOnly(actor("eve", "10.0.0.7"));
  }

  @Test
  void aUserWithManyAddressesIsStillNamed() {
    for (int i = 0; i < 2 * RangeDeletionJournal.MAX_PENDING_WITH_USER; i++) {
      journal.prefixDeleted(actor("eve", "fd00::" + i), new byte[] {'p'}, "ok", 1, PriorState.NONE);
    }
    journal.flush();

    assertThat(actors)
        .hasSize(RangeDeletionJournal.MAX_PENDING_WITH_ADDRESS + 1)
        .extracting(Actor::getSubject)
        .containsOnly("eve");
  }

  @Test
  void manyUsersDoNotGrowTheJournalWithoutBound() {
    for (int i = 0; i < RangeDeletionJournal.MAX_PENDING_WITH_USER + 50; i++) {
      journal.prefixDeleted(actor("u" + i, ""), new byte[] {'p'}, "ok", 1, PriorState.NONE);
    }
    for (int i = 0; i < 10; i++) {
      journal.flush();
    }

    assertThat(written)
        .hasSize(RangeDeletionJournal.MAX_PENDING_WITH_USER + 1)
        .endsWith("a ranges 50");
  }

  private static Actor actor(String subject, String address) {
    return Actor.newBuilder().setTenant("a").setSubject(subject).setAddress(address).build();
  }

  @Test
  void aBusyTenantGetsASummaryAndDisplacesNoOther() {
    for (int i = 0; i < RangeDeletionJournal.MAX_PENDING_PER_TENANT + 500; i++) {
      delete("a", "p" + i, 1);
    }
    delete("b", "x", 1);
    journal.flush();
    delete("a", "later", 1);
    journal.flush();

    assertThat(written)
        .hasSize(RangeDeletionJournal.MAX_PENDING_PER_TENANT + 3)
        .endsWith("a ranges 500", "b prefix/x 1", "a prefix/later 1");
  }
}
