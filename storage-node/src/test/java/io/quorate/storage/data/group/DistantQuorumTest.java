package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.get;
import static io.quorate.storage.data.group.GroupFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.Await;
import io.quorate.storage.data.group.GroupFixture.Answers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose quorum is 12 ms away, which allows four batches in flight. */
final class DistantQuorumTest {
  @AutoClose private GroupFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    fixture.write(put(0, "a", "1"));
    fixture.replica.quorumTripNanos = 12_000_000;
    fixture.replica.hold();
  }

  @Test
  void entriesAreSpreadOverTheRoundTrip() {
    requireSpread(() -> fixture.submit(put(0, "a", "2")), fixture.replica::proposeCalls);
  }

  @Test
  void readRoundsAreSpreadOverTheRoundTrip() {
    requireSpread(() -> fixture.read(false, get(0, "a")), fixture.replica::readRounds);
  }

  private void requireSpread(Supplier<Answers<?>> request, IntSupplier batches) {
    int before = batches.getAsInt();
    List<Answers<?>> replies = new ArrayList<>(List.of(request.get(), request.get()));
    for (int sent = 2; sent < 4; sent++) {
      int next = before + sent + 1;
      replies.addAll(List.of(request.get(), request.get()));
      assertThat(batches.getAsInt()).isEqualTo(next - 1);
      fixture.monotonicMs.addAndGet(3);
      Await.until(() -> batches.getAsInt() == next);
    }

    fixture.monotonicMs.addAndGet(100);
    replies.add(request.get());
    assertThat(batches.getAsInt()).isEqualTo(before + 4);
    assertThat(replies).allMatch(reply -> reply.count() == 0);
    fixture.replica.release();
    replies.forEach(Answers::results);
  }

  /** A deposed leader could miss a purge of the values at that revision. */
  @Test
  void aContinuedReadAtAnAppliedRevisionWaitsForTheQuorum() {
    Answers<ReadResult> reply =
        fixture.read(false, new ReadOperation.WithRevision(get(0, "a", 2), true));

    assertThat(fixture.replica.readRounds()).isPositive();
    assertThat(reply.count()).isZero();
    fixture.replica.release();
    assertThat(reply.results().get(0).plain()).isInstanceOf(ReadResult.Found.class);
  }
}
