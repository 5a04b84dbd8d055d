package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.LongTest;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A tenant that knows the names of another tenant's resources learns neither their content nor that
 * they exist, not even from response times.
 *
 * <p>{@code -Disolation.attempts=100000} makes more of them, {@code -Disolation.seed=N} the same
 * again.
 */
@SlowTest
@Tag(Suite.ACCESS)
final class TenantIsolationTest {
  private static final int SAMPLES = 1_000;
  private static final int WARM_UP = 300;

  /** Of a hundred honest comparisons one looks like a difference; three in a row do not. */
  private static final int ROUNDS = 3;

  private static final double SUSPICIOUS = 0.01;

  @AutoClose private static TwoTenants cluster;
  private static TargetTenant victim;
  private static String stranger;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = new TwoTenants(directory);
    victim = new TargetTenant(cluster.calls(), cluster.tokens().good(TwoTenants.DEFAULT, "owner"));
    stranger = cluster.tokens().good(TwoTenants.OTHER, "owner");
  }

  @Test
  void noAttemptTellsAnything() {
    int count = Integer.getInteger("isolation.attempts", 1_000);
    long seed = Long.getLong("isolation.seed", System.nanoTime());
    Calls calls = cluster.calls();
    List<Attempt> attempts = new ArrayList<>(new HttpAttempts(calls, victim, stranger).all());
    attempts.addAll(new GrpcAttempts(calls, calls.gateway(), victim, stranger).all());
    attempts.addAll(new GrpcAttempts(calls, calls.node(), victim, stranger).all());
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < count; i++) {
      int which = random.nextInt(attempts.size());
      try {
        attempts.get(which).make(random);
      } catch (AssertionError | RuntimeException leak) {
        throw new AssertionError(
            "attempt " + i + " (" + which + ") of -Disolation.seed=" + seed, leak);
      }
    }
    victim.verifyUntouched();
    System.out.printf(
        "%,d attempts of %d kinds, seed %d: nothing leaked%n", count, attempts.size(), seed);
  }

  @LongTest
  @Test
  void aGetTakesAsLongForAKeyThatAnotherTenantHas() {
    takesAsLong(
        "GET",
        i -> "/v1/kv/" + TargetTenant.key(i),
        i -> String.format(Locale.ROOT, "/v1/kv/none/%04d", i));
  }

  @LongTest
  @Test
  void aDeletionTakesAsLong() {
    takesAsLong(
        "DELETE",
        i -> "/v1/kv/" + TargetTenant.key(i),
        i -> String.format(Locale.ROOT, "/v1/kv/none/%04d", i));
  }

  @LongTest
  @Test
  void aLeaseOfAnotherTenantTakesAsLongAsNone() {
    SplittableRandom random = new SplittableRandom(1);
    takesAsLong(
        "PUT",
        i -> "/v1/leases/" + victim.lease(random),
        i -> "/v1/leases/" + (Long.parseLong(victim.lease(random)) ^ 1 << 20));
  }

  /** Compares them in random order, so that whatever else goes on meets both alike. */
  private static void takesAsLong(
      String method, IntFunction<String> existing, IntFunction<String> absent) {
    List<Double> suspicions = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(7);
    for (int i = 0; i < WARM_UP; i++) {
      nanos(method, (i % 2 == 0 ? existing : absent).apply(i));
    }
    while (suspicions.size() < ROUNDS) {
      long[] ofExisting = new long[SAMPLES];
      long[] ofAbsent = new long[SAMPLES];
      for (int i = 0; i < SAMPLES; i++) {
        boolean existingFirst = random.nextBoolean();
        for (boolean first : new boolean[] {true, false}) {
          if (first == existingFirst) {
            ofExisting[i] = nanos(method, existing.apply(i));
          } else {
            ofAbsent[i] = nanos(method, absent.apply(i));
          }
        }
      }
      double pValue = MannWhitney.pValue(ofExisting, ofAbsent);
      System.out.printf("%s: p = %.3f%n", method, pValue);
      if (pValue > SUSPICIOUS) {
        return;
      }
      suspicions.add(pValue);
    }
    assertThat(suspicions).as("p-values, all at most " + SUSPICIOUS).isEmpty();
  }

  private static long nanos(String method, String target) {
    long start = System.nanoTime();
    int status = cluster.calls().http(method, target, stranger, "").status();
    long taken = System.nanoTime() - start;
    assertThat(status).isEqualTo(404);
    return taken;
  }
}
