package io.quorate.storage.data.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TtlChangeTest {
  private static final byte[] KEY = {'k'};
  private static final byte[] VALUE = {'v'};

  @TempDir Path directory;
  private MachineFixture fixture;

  @BeforeEach
  void aKeyWithFiveSeconds() {
    fixture = new MachineFixture(directory);
    fixture.apply(new Command.AssignShards(1, 0, 0, 1, true));
    run(new TxnStep.Put(KEY, VALUE, Lifetime.ofTtl(5_000)));
  }

  private Outcome run(TxnStep... steps) {
    return fixture.apply(
        new Operation.Transact(1, 0, 1, new Txn(List.of(), List.of(steps), List.of())));
  }

  private Optional<byte[]> valueAfter(long ms) {
    fixture.stampMs += ms;
    fixture.apply(new Command.Expire(fixture.stampMs, Limits.MAX_EXPIRE_STEP));
    Outcome.Committed read = (Outcome.Committed) run(new TxnStep.Get(KEY, false));
    return Optional.ofNullable(((StepResult.Got) read.results().get(0)).entry()).map(Entry::value);
  }

  /** In the last case, the key is overdue, but its deletion has not been applied. */
  @ParameterizedTest
  @CsvSource({"1000,1000", "1000,4000", "1000,60000", "6000,1000"})
  void theNewTtlCountsFromTheChange(long afterMs, long ttlMs) {
    fixture.stampMs += afterMs;
    run(new TxnStep.Expire(KEY, ttlMs));
    assertThat(valueAfter(ttlMs - 1)).contains(VALUE);
    assertThat(valueAfter(1)).isEmpty();
  }

  @Test
  void withoutItsTtlAKeyStays() {
    run(TxnStep.Expire.never(KEY));
    assertThat(valueAfter(Limits.MAX_TTL_MS)).contains(VALUE);
  }

  @Test
  void anExpiredKeyDoesNotReturn() {
    assertThat(valueAfter(5_000)).isEmpty();
    assertThat(run(TxnStep.Expire.never(KEY)))
        .isEqualTo(new Outcome.StepRefused(true, 0, ErrorCode.NOT_FOUND));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 60_000})
  void aKeyNeverOutlivesItsLease(long ttlMs) {
    fixture.apply(new Operation.GrantLease(1, 0, 1, 7, 2_000));
    run(new TxnStep.Put(KEY, VALUE, new Lifetime(1_000, 7)));
    run(new TxnStep.Expire(KEY, ttlMs));
    assertThat(valueAfter(1_999)).contains(VALUE);
    assertThat(valueAfter(1)).isEmpty();
  }

  @Test
  void aReplicaRejectsATtlOutOfRange() {
    assertThat(run(new TxnStep.Expire(KEY, Long.MAX_VALUE)))
        .isEqualTo(new Outcome.Refused(ErrorCode.TTL_INVALID));
  }

  @Test
  void theRewrittenBytesAreBounded() {
    run(new TxnStep.Put(KEY, new byte[1 << 20]));
    assertThat(
            run(Stream.generate(() -> TxnStep.Expire.never(KEY)).limit(9).toArray(TxnStep[]::new)))
        .isEqualTo(new Outcome.StepRefused(true, 8, ErrorCode.RANGE_TOO_LARGE));
  }
}
