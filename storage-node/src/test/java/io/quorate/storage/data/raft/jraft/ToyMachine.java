package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.data.raft.RaftReplica.Proposal;
import io.quorate.storage.data.raft.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A state of bytes: the list of all entries, and how many there were in all. */
final class ToyMachine implements StateMachine {
  private final List<String> entries = new ArrayList<>();
  private final boolean keep;
  private long count;
  private volatile long appliedIndex;
  private volatile Throwable failure;
  volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);
  // Further files that each snapshot links.
  volatile List<Path> parts = List.of();
  volatile boolean isDeposed;
  private volatile int snapshotsLoaded;
  private volatile Consumer<String> beforeEntry = entry -> {};

  ToyMachine() {
    this(true);
  }

  /** Without keeping entries it is for benchmarks. */
  ToyMachine(boolean keep) {
    this.keep = keep;
  }

  /** Calls the action on the apply thread before each entry. */
  void beforeEntry(Consumer<String> action) {
    beforeEntry = action;
  }

  /** What the toy calls when one of its own proposals was applied. */
  interface ToyProposal extends Proposal {
    void applied(long index);
  }

  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public void apply(EntryRun run) {
    List<Runnable> completions = new ArrayList<>();
    synchronized (this) {
      while (run.next()) {
        String entry = keep ? new String(run.entry(), StandardCharsets.UTF_8) : "";
        beforeEntry.accept(entry);
        if (entry.equals("poison")) {
          throw new IllegalStateException("poisoned");
        }
        if (keep) {
          entries.add(entry);
        }
        count++;
        appliedIndex = run.index();
        long index = run.index();
        if (run.proposal() instanceof ToyProposal proposal) {
          completions.add(() -> proposal.applied(index));
        }
      }
    }
    completions.forEach(Runnable::run);
  }

  @Override
  public void saveSnapshot(Path directory, SnapshotDone done) {
    byte[] content;
    synchronized (this) {
      byte[] text = String.join("\n", entries).getBytes(StandardCharsets.UTF_8);
      content =
          ByteBuffer.allocate(16 + text.length)
              .putLong(appliedIndex)
              .putLong(count)
              .put(text)
              .array();
    }
    CRC32C crc = new CRC32C();
    crc.update(content);
    Thread writer =
        new Thread(() -> {
          try {
            disk.join();
            for (Path part : parts) {
              Files.createLink(directory.resolve(part.getFileName()), part);
            }
            ByteBuffer file = ByteBuffer.allocate(8 + content.length);
            Files.write(
                directory.resolve("state"),
                file.putLong(crc.getValue()).put(content).array(),
                StandardOpenOption.CREATE,
                StandardOpenOption.DSYNC);
            done.succeeded();
          } catch (IOException | CompletionException e) {
            done.failed(e);
          }
        });
    writer.start();
  }

  @Override
  public boolean verifySnapshot(Path directory) {
    try {
      ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("state")));
      if (file.remaining() < 24) {
        return false;
      }
      long crc = file.getLong();
      CRC32C actual = new CRC32C();
      actual.update(file.slice());
      return actual.getValue() == crc;
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized boolean loadSnapshot(Path directory) {
    try {
      ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("state")));
      long crc = file.getLong();
      CRC32C actual = new CRC32C();
      actual.update(file.slice());
      if (actual.getValue() != crc) {
        return false;
      }
      appliedIndex = file.getLong();
      count = file.getLong();
      entries.clear();
      String text = StandardCharsets.UTF_8.decode(file).toString();
      if (!text.isEmpty()) {
        entries.addAll(List.of(text.split("\n")));
      }
      snapshotsLoaded++;
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized List<String> entries() {
    return List.copyOf(entries);
  }

  /** The applied index if this is the last entry, or else 0. */
  synchronized long indexIfLast(String entry) {
    return !entries.isEmpty() && entries.get(entries.size() - 1).equals(entry) ? appliedIndex : 0;
  }

  synchronized long count() {
    return count;
  }

  int snapshotsLoaded() {
    return snapshotsLoaded;
  }

  Throwable failure() {
    return failure;
  }

  @Override
  public void leaderStarted(long term) {}

  @Override
  public void leaderStopped() {}

  @Override
  public void deposed() {
    isDeposed = true;
  }

  @Override
  public void failed(Throwable error) {
    failure = error;
  }
}
