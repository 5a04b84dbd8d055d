package io.quorate.system.acceptance.access.model;

import io.quorate.testreport.LongTest;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * After each random change of tenants, users, keys, roles and grants, and after each restore of the
 * cluster, exactly those can sign in whom the model allows, with exactly its rights. {@code
 * -Daccess.seed} repeats a run.
 */
@LongTest
final class AccessModelIT {
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void nobodyHasARightThatTheModelDenies(@TempDir Path home) throws Exception {
    long seed = Long.getLong("access.seed", new Random().nextInt(1_000_000));
    AccessSequence.run(seed, Integer.getInteger("access.rounds", 2), home, Optional.empty());
  }
}
