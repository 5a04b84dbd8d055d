package io.quorate.storage.background.cut;

import static io.quorate.storage.background.cut.CutFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.Await;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CutCoordinatorTest {
  private static final List<String> GROUPS = List.of("g1", "g2", "g3");

  @TempDir Path directory;
  private CutFixture fixture;

  @AfterEach
  void close() {
    fixture.close();
  }

  @BeforeEach
  void open() {
    fixture = new CutFixture(directory);
  }

  private static long revisionOf(Cut cut, String groupId) {
    return cut.getGroupsOrThrow(groupId).getRevision();
  }

  @Test
  void quietGroupsNeedOneCallPerNodeAndRound() {
    await(fixture.put("g2", 1));

    Cut cut = await(fixture.cuts.take(GROUPS, 1));

    assertThat(cut.getAtMs()).isEqualTo(fixture.clockMs.get());
    assertThat(GROUPS).map(groupId -> revisionOf(cut, groupId)).containsExactly(2L, 3L, 2L);
    assertThat(cut.getGroupsMap().values()).allMatch(point -> point.getHistoryId() != 0);
    assertThat(fixture.calls)
        .containsExactlyInAnyOrder("observe n1", "observe n2", "confirm n1", "confirm n2");
  }

  @Test
  void aWriteBetweenTheRoundsCausesAnAttemptWithHolds() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    fixture.beforeConfirm =
        () -> {
          if (isFirst.getAndSet(false)) {
            await(fixture.put("g2", 1));
          }
        };

    Cut cut = await(fixture.cuts.take(GROUPS, 1));

    assertThat(revisionOf(cut, "g2")).isEqualTo(3);
    assertThat(fixture.calls).contains("hold n1", "hold n2");
  }

  @Test
  void aHoldIsLongEnoughForTheRoundsThatWereMeasured() {
    fixture.beforeNextConfirm(() -> {
      await(fixture.put("g2", 1));
      fixture.measuredMs.addAndGet(450);
    });

    await(fixture.cuts.take(GROUPS, 1));

    assertThat(fixture.holdsMs).isNotEmpty().allMatch(holdMs -> holdMs > 800);
  }

  @Test
  void aCheckBeforeTheQuorumsReplyCountsOnlyIfThatConfirmsTheLeader() {
    fixture.replica("g2").hold();
    CompletionStage<RoundReply> reply = confirmSecondGroup();

    fixture.replica("g2").leader = false;
    fixture.replica("g2").release();

    assertThat(await(reply).getFailedMap()).containsOnlyKeys("g2");
  }

  @Test
  void aCheckOfAnEarlierTermIsRepeated() {
    fixture.replica("g2").hold();
    long term = fixture.group("g2").leaderTerm();
    CompletionStage<RoundReply> reply = confirmSecondGroup();

    fixture.replica("g2").electAgain(() -> {});
    var _ = fixture.put("g2", 1);
    fixture.replica("g2").release();

    assertThat(fixture.group("g2").leaderTerm()).isGreaterThan(term);
    assertThat(await(reply).getChangedList()).containsExactly("g2");
  }

  @Test
  void aWriteAfterTheArrivalOfRoundTwoDoesNotMatter() {
    fixture.replica("g2").hold();
    CompletionStage<RoundReply> reply = confirmSecondGroup();

    var _ = fixture.put("g2", 1);
    fixture.replica("g2").release();

    assertThat(await(reply).getPointsMap()).containsOnlyKeys("g2");
  }

  private CompletionStage<RoundReply> confirmSecondGroup() {
    ConfirmRequest.Builder request =
        ConfirmRequest.newBuilder().setTenantId(1).setTimeoutMs(30_000);
    return fixture.participant("n2").confirm(request.putRevisions("g2", 2).build());
  }

  @Test
  void writesOfOtherTenantsDoNotMatter() {
    fixture.beforeConfirm = () -> await(fixture.put("g2", 2));

    assertThat(revisionOf(await(fixture.cuts.take(GROUPS, 1)), "g2")).isEqualTo(2);
    assertThat(fixture.calls).hasSize(4);
  }

  @Test
  void noCutHasALaterWriteWithoutAnEarlierOne() {
    AtomicBoolean stop = new AtomicBoolean();
    CompletableFuture<?> writer =
        CompletableFuture.runAsync(
            () -> {
              while (!stop.get()) {
                await(fixture.put("g1", 1));
                await(fixture.put("g2", 1));
              }
            },
            task -> new Thread(task).start());
    try {
      Await.until(() -> fixture.revision("g2") > 10);
      for (int i = 0; i < 40; i++) {
        Cut cut = await(fixture.cuts.take(GROUPS, i % 2));
        assertThat(revisionOf(cut, "g1") - revisionOf(cut, "g2")).isBetween(0L, 1L);
      }
    } finally {
      stop.set(true);
      await(writer);
    }
  }

  @Test
  void aHoldThatNobodyReleasesEndsByItself() {
    ObserveRequest hold = ObserveRequest.newBuilder().addGroups("g2").setHoldMs(200).build();
    long startNanos = System.nanoTime();
    await(fixture.participant("n2").observe(hold));

    await(fixture.put("g2", 1));

    assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(200_000_000);
  }

  @Test
  void aCutWaitsForAnElection() {
    fixture.replica("g2").leader = false;
    CompletionStage<Cut> cut = fixture.cuts.take(GROUPS, 1);
    Await.until(() -> fixture.calls.size() > 8);
    fixture.replica("g2").leader = true;

    assertThat(await(cut).getGroupsMap()).containsOnlyKeys(GROUPS);
  }

  @Test
  void aGroupThatDoesNotReplyFailsTheCutByName() {
    fixture.paused = "n2";

    assertThatThrownBy(() -> await(fixture.cuts.take(GROUPS, 1)))
        .cause()
        .hasMessageContaining("group g2 did not take part (node n2 did not reply in time)")
        .matches(error -> ((QuorateException) error).code().retryable());
  }

  @Test
  void noNodeIsCalledBeforeAllNodesSupportCuts() {
    CatalogView.Builder view = fixture.feed.require().toBuilder().setRevision(2);
    view.getClusterBuilder().clearFormatLevel();
    fixture.feed.publish(view.build());

    assertThatThrownBy(() -> await(fixture.cuts.take(GROUPS, 1)))
        .hasCauseInstanceOf(QuorateException.class)
        .hasMessageContaining("finish the upgrade");
    assertThat(fixture.calls).isEmpty();
  }

  private void pauseFirstTenant() {
    CatalogView.Builder view = fixture.feed.require().toBuilder();
    view.setRevision(view.getRevision() + 1);
    view.addTenantsBuilder().setTenantId(1).setName("acme").setShards(1);
    fixture.feed.publish(view.build());
    await(fixture.group("g2").propose(new Command.Pause(Command.Pause.Step.BEGIN, 1, 7, 1)));
  }

  @Test
  void aPausedTenantFailsACutWithoutHolds() {
    pauseFirstTenant();

    assertThatThrownBy(() -> await(fixture.cuts.take(GROUPS, 0)))
        .hasMessageContaining("tenant acme is paused");
    assertThat(fixture.holdsMs).isEmpty();
  }

  @Test
  void periodicCutsExcludeAPausedTenantAndItsGroupWithoutHolds() {
    pauseFirstTenant();
    PeriodicCuts periodic = fixture.cuts.periodic(() -> {});
    PeriodicCut first = await(periodic.next(Set.copyOf(GROUPS)).orElseThrow());

    for (int i = 0; i < 5; i++) {
      PeriodicCut cut = await(periodic.next(Set.copyOf(GROUPS)).orElseThrow());
      assertThat(cut.isVoid() || cut.result().getBusyTenantsList().contains(1)).isTrue();
    }

    assertThat(first.record(null).getBusyGroupsList()).containsExactly("g2");
    // The first cut has no previous one, so it can't tell why the tenant is busy.
    assertThat(fixture.holdsMs).hasSizeLessThanOrEqualTo(2);
  }
}
