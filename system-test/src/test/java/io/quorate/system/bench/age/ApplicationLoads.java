package io.quorate.system.bench.age;

import static io.quorate.system.bench.age.AgeLoad.expect;

import io.quorate.system.bench.age.AgeLoad.Work;
import io.quorate.system.harness.Await;
import java.util.List;
import java.util.Optional;

/** The loads that both systems have. Jobs, sessions and locks never reuse a name. */
final class ApplicationLoads {
  static final int WAITING_JOBS = 2_000;

  private static final String JOBS = "jobs/";
  private static final String SESSIONS = "sessions/";
  private static final int JOBS_PER_STEP = 1_000;

  private final AgedStore store;
  private final Scale scale;
  private int firstJob;
  private int nextSession;
  private int nextLock;

  ApplicationLoads(AgedStore store, Scale scale) {
    this.store = store;
    this.scale = scale;
    store.create(AgeLoad.keys(JOBS, 0, WAITING_JOBS));
  }

  AgeLoad queue(int jobs) {
    int steps = scale.of(jobs / JOBS_PER_STEP);
    return new AgeLoad(
        "Queue: add and delete a job",
        () -> {
          for (int i = 0; i < steps; i++, firstJob += JOBS_PER_STEP) {
            store.create(AgeLoad.keys(JOBS, firstJob + WAITING_JOBS, JOBS_PER_STEP));
            store.delete(AgeLoad.keys(JOBS, firstJob, JOBS_PER_STEP));
          }
          return new Work(steps * JOBS_PER_STEP, 2 * steps * JOBS_PER_STEP);
        });
  }

  AgeLoad firstJob() {
    int reads = scale.of(100);
    return new AgeLoad(
        "Queue: read the first job",
        () -> {
          for (int i = 0; i < reads; i++) {
            expect("the first job", store.firstKey(JOBS), Optional.of(AgeLoad.key(JOBS, firstJob)));
          }
          return new Work(reads, 0);
        });
  }

  /** A slice includes the expiry, so that no other load pays for it. */
  AgeLoad sessions() {
    int count = scale.of(4_000);
    return new AgeLoad(
        "Session: create and expire",
        () -> {
          store.createExpiring(AgeLoad.keys(SESSIONS, nextSession, count));
          nextSession += count;
          Await.until("the sessions expire", () -> store.firstKey(SESSIONS), Optional::isEmpty);
          return new Work(count, 2 * count);
        });
  }

  AgeLoad locks() {
    int names = scale.of(10);
    return new AgeLoad(
        "Lock: acquire and release",
        () -> {
          for (int i = 0; i < names; i++) {
            String name = AgeLoad.key("lock-", nextLock++);
            long earlier = store.lockOnce(name);
            expect("a higher fencing token", store.lockOnce(name) > earlier, true);
          }
          return new Work(2 * names, 4 * names);
        });
  }

  AgeLoad transactions(List<String> keys) {
    int count = scale.of(30);
    return new AgeLoad(
        "Transaction of two puts",
        () -> {
          for (int i = 0; i < count; i++) {
            store.putAtomically(keys);
          }
          return new Work(count, count * keys.size());
        });
  }

  void checkLiveData() {
    expect("waiting jobs", store.count(JOBS), (long) WAITING_JOBS);
  }
}
