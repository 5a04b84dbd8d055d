package io.quorate.storage.platform.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One real directory that knows what is synced, and builds what a power cut can leave. Unlike a
 * {@link SimulatedDisk}, it has files that can be mapped.
 *
 * <p>Each sector of a file keeps any content that it was seen with since the file's last sync, and
 * so does the file's size. Each change of the directory since its last sync is kept or lost by
 * itself. Thread-safe.
 */
public final class PowerCutDisk implements ObservedFiles.Observer {
  private static final int SECTOR_BYTES = 512;
  private static final int MAX_VERSIONS = 4;
  private static final byte[] ZEROS = new byte[64 << 10];

  /** A file's size, and its bytes without most of the zeros at its end. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Content(int size, byte[] bytes) {}

  /** The first version is the synced one. */
  private static final class Inode {
    final List<Content> versions = new ArrayList<>(List.of(new Content(0, new byte[0])));
  }

  private record Change(@Nullable String removed, @Nullable String added, Inode inode) {
    void applyTo(Map<String, Inode> names) {
      if (removed != null) {
        names.remove(removed, inode);
      }
      if (added != null) {
        names.put(added, inode);
      }
    }
  }

  private final Path real;
  private final Map<String, Inode> names = new TreeMap<>();
  private final Map<String, Inode> syncedNames = new TreeMap<>();
  private final List<Change> unsynced = new ArrayList<>();
  private UncheckedIo.Action listener = () -> {};

  /** Takes over an empty directory. */
  public PowerCutDisk(Path real) throws IOException {
    this.real = Files.createDirectories(real);
  }

  /** The directory, for the code under test. */
  public Path directory() {
    return new ObservedFiles(this).wrap(real);
  }

  /** Sets what runs before each sync, and after each change of the directory. */
  public synchronized void atEachOperation(UncheckedIo.Action newListener) {
    listener = newListener;
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private void change(Change change) throws IOException {
    change.applyTo(names);
    unsynced.add(change);
    listener.run();
  }

  @Override
  public synchronized void opened(Path file) throws IOException {
    if (real.equals(file.getParent()) && !names.containsKey(name(file))) {
      change(new Change(null, name(file), new Inode()));
    }
  }

  @Override
  public synchronized void moved(Path from, Path to) throws IOException {
    change(new Change(name(from), name(to), names.get(name(from))));
  }

  @Override
  public synchronized void deleted(Path file) throws IOException {
    change(new Change(name(file), null, names.get(name(file))));
  }

  @Override
  public synchronized void syncing(Path path) throws IOException {
    listener.run();
    if (path.equals(real)) {
      syncedNames.clear();
      syncedNames.putAll(names);
      unsynced.clear();
    } else if (real.equals(path.getParent())) {
      List<Content> versions = names.get(name(path)).versions;
      versions.clear();
      versions.add(read(path));
    }
  }

  /**
   * The files of a store are sparse only after their last bytes, so it stops at a block of zeros.
   */
  private static Content read(Path file) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (InputStream in = Files.newInputStream(file)) {
      byte[] block = in.readNBytes(ZEROS.length);
      while (block.length > 0 && !Arrays.equals(block, ZEROS)) {
        bytes.write(block);
        block = in.readNBytes(ZEROS.length);
      }
    }
    // Another thread may seal the file meanwhile.
    return new Content(Math.max(bytes.size(), (int) Files.size(file)), bytes.toByteArray());
  }

  private void observeContents() throws IOException {
    for (Map.Entry<String, Inode> file : names.entrySet()) {
      List<Content> versions = file.getValue().versions;
      Content last = versions.get(versions.size() - 1);
      Content now;
      try {
        now = read(real.resolve(file.getKey()));
      } catch (NoSuchFileException beingDeleted) {
        continue;
      }
      if (now.size() != last.size() || !Arrays.equals(now.bytes(), last.bytes())) {
        if (versions.size() == MAX_VERSIONS) {
          versions.remove(1);
        }
        versions.add(now);
      }
    }
  }

  /** Fills a new directory with one of the states that a power cut can leave now. */
  public synchronized void cutPower(Path target, Random random) throws IOException {
    observeContents();
    Map<String, Inode> left = new TreeMap<>(syncedNames);
    unsynced.stream().filter(any -> random.nextBoolean()).forEach(one -> one.applyTo(left));
    Files.createDirectories(target);
    for (Map.Entry<String, Inode> file : left.entrySet()) {
      write(target.resolve(file.getKey()), mix(file.getValue().versions, random));
    }
  }

  private static Content mix(List<Content> versions, Random random) {
    if (versions.size() == 1) {
      return versions.get(0);
    }
    int size = versions.get(random.nextInt(versions.size())).size();
    int longest = versions.stream().mapToInt(one -> one.bytes().length).max().orElseThrow();
    byte[] bytes = new byte[Math.min(size, longest)];
    for (int at = 0; at < bytes.length; at += SECTOR_BYTES) {
      byte[] source = versions.get(random.nextInt(versions.size())).bytes();
      int length = Math.min(SECTOR_BYTES, Math.min(source.length, bytes.length) - at);
      if (length > 0) {
        System.arraycopy(source, at, bytes, at, length);
      }
    }
    return new Content(size, bytes);
  }

  private static void write(Path path, Content content) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.write(content.bytes());
      file.setLength(content.size());
    }
  }

  /** A copy as a killed process leaves it: nothing is lost yet, and nothing more is synced. */
  public synchronized PowerCutDisk kill(Path target) throws IOException {
    observeContents();
    PowerCutDisk copy = new PowerCutDisk(target);
    Map<Inode, Inode> copies = new HashMap<>();
    for (Map.Entry<String, Inode> file : names.entrySet()) {
      List<Content> versions = file.getValue().versions;
      write(target.resolve(file.getKey()), versions.get(versions.size() - 1));
      copy.names.put(file.getKey(), copyOf(file.getValue(), copies));
    }
    syncedNames.forEach((name, inode) -> copy.syncedNames.put(name, copyOf(inode, copies)));
    for (Change one : unsynced) {
      copy.unsynced.add(new Change(one.removed(), one.added(), copyOf(one.inode(), copies)));
    }
    return copy;
  }

  private static Inode copyOf(Inode inode, Map<Inode, Inode> copies) {
    return copies.computeIfAbsent(
        inode,
        original -> {
          Inode copy = new Inode();
          copy.versions.clear();
          copy.versions.addAll(original.versions);
          return copy;
        });
  }
}
