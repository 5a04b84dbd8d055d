package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.etcd.migrate.MigrationState.Phase;
import io.quorate.cli.output.Units;
import io.quorate.client.QuorateClient;
import io.quorate.proto.op.LeaseIds;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a migration, from its checkpoint on: copy, compare, and then follow or switch.
 *
 * <p>A switch is never resumed. Unless it has reached {@link Phase#READY}, it is undone, by this
 * command or by the next, and the clients continue at the source. Not thread-safe.
 */
final class Migration implements AutoCloseable {
  private static final int MAX_RESTARTS = 10;
  private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long POLL_MS = 100;

  /** The result of a command. The leases and the pause are 0 without a switch. */
  record Report(long revision, long keys, long bytes, int leases, long pauseMs, boolean switched) {}

  private final Source source;
  private final QuorateClient client;
  private final MigrationFile file;
  private final MigrationProgress progress;
  private final Prefix prefix;
  private final Target target;
  private MigrationState state;
  private long savedNanos = System.nanoTime();
  private LeaseIndex leased = new LeaseIndex();
  private int restarts;
  private long keys;
  private long bytes;

  Migration(
      Source source,
      QuorateClient client,
      MigrationFile file,
      MigrationState state,
      MigrationProgress progress) {
    this.source = source;
    this.client = client;
    this.file = file;
    this.state = state;
    this.progress = progress;
    this.prefix = Prefix.of(state.parties().prefix());
    this.target = new Target(client.kv(), state.parties().id());
  }

  /** Takes the tenant over from an earlier command, and undoes that one's unfinished switch. */
  void resume(boolean repairs) {
    MigrationChecks.requireNotRestored(state, source);
    if (state.phase() == Phase.DIVERGED && !repairs) {
      throw diverged("a key");
    } else if (!target.isMarked()) {
      if (state.phase() != Phase.STARTING) {
        throw CliException.conflict(
            "someone has deleted or changed the tenant's key %s; %s"
                .formatted(Target.MARKER.toStringUtf8(), MigrationChecks.START_AGAIN));
      }
      MigrationChecks.requireEmpty(client);
    }
    try {
      target.claim(repairs);
    } catch (Target.ForeignWrite e) {
      // The key stays newer than the marker, so the next command finds it too.
      throw diverged("the key " + e.getMessage());
    }
    Fence fence = state.fence();
    if (fence != null) {
      fence.lift(source);
      save(state.in(Phase.STARTING, null));
      progress.say("undid the unfinished switch; etcd accepts writes");
    }
    if (repairs || state.phase() == Phase.STARTING) {
      LeaseTransfer.revokeAll(client);
      copyAgain();
    }
    AlarmFence.requireNone(source);
  }

  private static CliException diverged(String what) {
    return CliException.conflict(
        "another client has written %s in the tenant; stop that client, and add --repair to overwrite its changes with etcd's keys"
            .formatted(what));
  }

  private void copyAgain() {
    save(state.in(Phase.COPYING, null).at(0, state.raftIndex(), ""));
  }

  /** Copies and compares. */
  Report once() {
    return run(mirror -> new Report(mirror.position(), keys, bytes, 0, 0, false));
  }

  /** Copies and compares, and follows until the thread is interrupted. */
  Report follow() {
    return run(mirror -> {
      progress.say("following etcd; to switch, stop this command and run it with --switch");
      while (true) {
        catchUp(mirror);
        try {
          Thread.sleep(POLL_MS);
        } catch (InterruptedException e) {
          throw SourceCall.interrupted(e);
        }
      }
    });
  }

  /** Runs the last step once both sides are equal, and begins again if changes were compacted. */
  private Report run(Function<Mirror, Report> last) {
    while (true) {
      leased = new LeaseIndex();
      long position = state.revision() == 0 ? source.revision() : state.revision();
      SourceWatch watch =
          new SourceWatch(
              source, position, () -> MigrationChecks.requireNotRestored(state, source));
      try (Mirror mirror = new Mirror(source, target, prefix, watch, leased)) {
        if (state.phase() == Phase.COPYING) {
          copy(mirror);
        }
        target.watchWriters();
        compare(mirror);
        return last.apply(mirror);
      } catch (SourceException e) {
        boolean isSwitching = state.fence() != null || state.phase() == Phase.STARTING;
        if (!e.says(SourceException.COMPACTED) || isSwitching) {
          throw e;
        } else if (++restarts > MAX_RESTARTS) {
          throw CliException.error("etcd compacts its changes faster than they can be copied");
        }
        progress.say("etcd has compacted changes that were not copied; looking for differences");
        copyAgain();
      } catch (Mirror.UnfitKey e) {
        if (state.phase() == Phase.COPYING || state.phase() == Phase.FOLLOWING) {
          // The next command must not meet the same event again.
          copyAgain();
        }
        throw CliException.error(String.valueOf(e.getMessage()));
      } catch (Target.ForeignWrite e) {
        if (state.fence() == null) {
          save(state.in(Phase.DIVERGED, null));
        }
        throw diverged("the key " + e.getMessage());
      }
    }
  }

  private void copy(Mirror mirror) {
    progress.say("copying from revision " + mirror.position());
    ByteString cursor = ByteString.copyFrom(Base64.getDecoder().decode(state.cursor()));
    keys = 0;
    bytes = 0;
    do {
      cursor = count("copied", mirror.copy(cursor));
      if (!cursor.isEmpty()) {
        saveRegularly(mirror, Base64.getEncoder().encodeToString(cursor.toByteArray()));
      }
    } while (!cursor.isEmpty());
    save(state.in(Phase.FOLLOWING, null).at(mirror.position(), source.raftIndex(), ""));
  }

  private void compare(Mirror mirror) {
    catchUp(mirror);
    ByteString cursor = ByteString.EMPTY;
    keys = 0;
    bytes = 0;
    do {
      cursor = count("compared", mirror.compare(cursor));
      saveRegularly(mirror, "");
    } while (!cursor.isEmpty());
    target.requireNoForeignWrite();
    save(state.at(mirror.position(), source.raftIndex(), ""));
    restarts = 0;
    progress.say("compared %s: both sides are equal".formatted(Units.count(keys, "key")));
  }

  private ByteString count(String verb, Mirror.Page page) {
    keys += page.rows().size();
    bytes += page.rows().stream().mapToLong(r -> r.getKey().size() + r.getValue().size()).sum();
    progress.show("%s %s, %s".formatted(verb, Units.count(keys, "key"), Units.bytes(bytes)));
    return page.next();
  }

  /** Applies the source's changes so far, and shows the lag. */
  private void catchUp(Mirror mirror) {
    long begunNanos = System.nanoTime();
    long revision = source.revision();
    if (revision < mirror.position()) {
      throw CliException.conflict("etcd's revision has gone back; " + MigrationChecks.START_AGAIN);
    }
    LongConsumer showLag =
        lag ->
            progress.show(
                "at revision %s, lag: %s, %s ms"
                    .formatted(
                        mirror.position(),
                        Units.count(Math.max(0, lag), "revision"),
                        msSince(begunNanos)));
    long lag = revision - mirror.position();
    mirror.catchUp(
        revision,
        () -> {
          showLag.accept(revision - mirror.position());
          saveRegularly(mirror, "");
        });
    showLag.accept(lag);
    saveRegularly(mirror, "");
  }

  private void saveRegularly(Mirror mirror, String cursor) {
    if (System.nanoTime() - savedNanos > SAVE_NANOS
        && (mirror.position() != state.revision() || !cursor.equals(state.cursor()))) {
      target.flush();
      state = state.at(mirror.position(), source.raftIndex(), cursor);
      file.save(state);
      savedNanos = System.nanoTime();
    }
  }

  private void save(MigrationState next) {
    file.saveDurably(next);
    state = next;
  }

  /** Copies, compares and switches; {@code repoint} then moves the clients. */
  Report switchOver(Supplier<Fence> plan, boolean hasFullTtls, @Nullable Runnable repoint) {
    return run(mirror -> {
      Fence fence = plan.get();
      MigrationChecks.requireBelowFloor(state.parties(), source.revision());
      SourceLeases sourceLeases = new SourceLeases(source, prefix);
      try (LeaseTransfer leases =
          new LeaseTransfer(client, target, sourceLeases, leased, hasFullTtls, progress::say)) {
        long fencedNanos = handOver(mirror, fence, leases);
        leases.handOver();
        complete(repoint);
        long pauseMs = msSince(fencedNanos);
        checkAfterRepoint(fence);
        warnOfChangedIds();
        return new Report(mirror.position(), keys, bytes, leased.granted().size(), pauseMs, true);
      }
    });
  }

  /** Fences the source and completes the tenant, or does neither. Returns when the pause began. */
  private long handOver(Mirror mirror, Fence fence, LeaseTransfer leases) {
    save(state.in(Phase.SWITCHING, fence));
    long fencedNanos;
    try {
      progress.say("preparing the leases");
      leases.begin();
      mirror.copyKubernetesCompaction();
      mirror.catchUp();
      target.requireNoForeignWrite();
      // This round is short, and leaves little for the pause.
      mirror.catchUp();
      fencedNanos = System.nanoTime();
      fence.raise(source);
      progress.say("fenced etcd by " + fence.describe());
      fence.verify(source, prefix);
      mirror.catchUp();
      long puts = mirror.puts();
      leases.finish();
      mirror.catchUp();
      if (mirror.puts() != puts) {
        throw new Fence.Breach("a client with the role root writes");
      }
      MigrationChecks.requireBelowFloor(state.parties(), mirror.position());
      target.requireNoForeignWrite();
      target.close();
      var _ = client.kv().compact(0);
    } catch (Fence.Breach e) {
      lift(fence);
      throw new CliException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    } catch (RuntimeException e) {
      lift(fence);
      throw e;
    }
    // If this fails, the file may have either phase, so the fence must stay.
    save(state.in(Phase.READY, fence).at(mirror.position(), state.raftIndex(), ""));
    return fencedNanos;
  }

  private void lift(Fence fence) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      fence.lift(source);
      save(state.in(Phase.STARTING, null));
      progress.say("the switch was not made; etcd accepts writes");
    } catch (SourceException e) {
      progress.say(
          "the switch was not made, and etcd may still be fenced (%s); run this command again, or with --unfence"
              .formatted(e.getMessage()));
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Finishes a switch that has reached {@link Phase#READY}, and checks its fence again. */
  Report confirm(@Nullable Runnable repoint) {
    Fence fence = Objects.requireNonNull(state.fence());
    LateWrites.requireNone(source, prefix, state, progress::say);
    try {
      fence.verify(source, prefix);
    } catch (Fence.Breach e) {
      throw new CliException(
          ExitCode.CONFLICT,
          e.getMessage() + ", so it may have writes that the tenant lacks. " + LateWrites.ADVICE,
          e);
    }
    if (state.phase() == Phase.READY || (state.phase() == Phase.REPORTED && repoint != null)) {
      keeper().requireLeases();
      complete(repoint);
      checkAfterRepoint(fence);
    } else if (repoint != null) {
      progress.say("--on-switch has succeeded before, and is not run again");
    }
    return new Report(state.revision(), 0, 0, 0, 0, true);
  }

  private LeaseKeeper keeper() {
    return new LeaseKeeper(client, new SourceLeases(source, prefix), prefix, progress::say);
  }

  private void complete(@Nullable Runnable repoint) {
    target.release();
    progress.say("the tenant is ready for etcd's clients");
    if (repoint != null) {
      keeper().keepDuring(repoint);
    }
    save(state.in(repoint == null ? Phase.REPORTED : Phase.SWITCHED, state.fence()));
  }

  private void checkAfterRepoint(Fence fence) {
    try {
      LateWrites.requireNone(source, prefix, state, progress::say);
    } catch (SourceException e) {
      String text = "the switch was made, but etcd could not be checked for later writes";
      if (fence instanceof RoleFence) {
        progress.say(text + "; run this command again");
        throw e;
      }
      // The alarm stops all users, and the operator's command may have stopped etcd.
      progress.say("warning: %s: %s".formatted(text, e.getMessage()));
    }
  }

  private void warnOfChangedIds() {
    long changed =
        leased.granted().keySet().stream()
            .filter(id -> LeaseIndex.idInTenant(id) != LeaseIds.ofEtcd(id))
            .count();
    if (changed > 0) {
      progress.say(
          "warning: the ids of %s are outside Quorate's range, and have changed; their clients must grant new leases"
              .formatted(Units.count(changed, "lease")));
    }
  }

  private static long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  @Override
  public void close() {
    target.close();
    progress.clear();
  }
}
