package io.quorate.storage.platform.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that knows what is synced, and builds the states that a crash can leave.
 *
 * <p>A power loss keeps any subset of the directory changes that were not synced; a rename is one
 * change. Unsynced content is lost, torn or kept. Syncing a file does not make its name durable.
 * For one thread.
 */
public final class SimulatedDisk {
  /** Up to this many unsynced changes, every subset is tried. */
  private static final int MAX_EXHAUSTIVE_CHANGES = 5;

  /** A file or a directory. Its arrays are never changed in place. */
  static final class Inode {
    final boolean isDirectory;
    byte[] content = new byte[0];
    byte[] syncedContent = content;
    final SortedMap<String, Inode> entries = new TreeMap<>();
    final SortedMap<String, Inode> syncedEntries = new TreeMap<>();
    final List<Change> unsynced = new ArrayList<>();

    Inode(boolean isDirectory) {
      this.isDirectory = isDirectory;
    }

    void sync() {
      syncedContent = content;
      syncedEntries.clear();
      syncedEntries.putAll(entries);
      unsynced.clear();
    }
  }

  /** An atomic change of a directory, which removes a name, adds one, or does both. */
  record Change(@Nullable String removed, @Nullable String added, Inode inode) {
    void applyTo(Map<String, Inode> entries) {
      if (removed != null) {
        entries.remove(removed, inode);
      }
      if (added != null) {
        entries.put(added, inode);
      }
    }
  }

  private enum Content {
    LOST,
    TORN,
    KEPT
  }

  final Inode root;
  private final SimulatedFileSystem files = new SimulatedFileSystem(this);
  private Consumer<String> listener = operation -> {};
  private boolean isFull;

  public SimulatedDisk() {
    this(new Inode(true));
  }

  private SimulatedDisk(Inode root) {
    this.root = root;
  }

  public Path root() {
    return files.getPath("/");
  }

  /** Sets the listener that gets a description of each operation, after its effect. */
  public void afterEachOperation(Consumer<String> newListener) {
    listener = newListener;
  }

  /** A full disk rejects writes to files. */
  public void setFull(boolean full) {
    isFull = full;
  }

  void requireSpace() throws IOException {
    if (isFull) {
      throw new IOException("No space left on device");
    }
  }

  void performed(String operation) {
    listener.accept(operation);
  }

  /** The states after a crash at this moment: first that after a kill, then power losses. */
  public List<SimulatedDisk> crashStates() {
    Set<Change> changes = new LinkedHashSet<>();
    collectUnsynced(root, changes);
    List<Change> all = List.copyOf(changes);
    List<Predicate<Change>> subsets = new ArrayList<>(List.of(change -> true, change -> false));
    if (all.size() <= MAX_EXHAUSTIVE_CHANGES) {
      for (int bits = 1; bits < (1 << all.size()) - 1; bits++) {
        int mask = bits;
        subsets.add(change -> (mask >> all.indexOf(change) & 1) == 1);
      }
    } else {
      for (Change one : all) {
        subsets.add(one::equals);
        subsets.add(change -> !change.equals(one));
      }
    }
    List<SimulatedDisk> states = new ArrayList<>();
    for (Predicate<Change> isKept : subsets) {
      for (Content content : List.of(Content.KEPT, Content.TORN, Content.LOST)) {
        states.add(new SimulatedDisk(copy(root, isKept, content, new IdentityHashMap<>())));
      }
    }
    return states;
  }

  private static void collectUnsynced(Inode inode, Set<Change> changes) {
    changes.addAll(inode.unsynced);
    inode.syncedEntries.values().forEach(child -> collectUnsynced(child, changes));
    inode.unsynced.forEach(change -> collectUnsynced(change.inode(), changes));
  }

  private static Inode copy(
      Inode inode, Predicate<Change> isKept, Content content, Map<Inode, Inode> copies) {
    Inode known = copies.get(inode);
    if (known != null) {
      return known;
    }
    Inode copy = new Inode(inode.isDirectory);
    copies.put(inode, copy);
    copy.content =
        switch (content) {
          case KEPT -> inode.content;
          case LOST -> inode.syncedContent;
          case TORN -> torn(inode);
        };
    Map<String, Inode> entries = new HashMap<>(inode.syncedEntries);
    inode.unsynced.stream().filter(isKept).forEach(change -> change.applyTo(entries));
    entries.forEach((name, child) -> copy.entries.put(name, copy(child, isKept, content, copies)));
    copy.sync();
    return copy;
  }

  /** The file has its new size, but the first half of the unsynced bytes are zeros. */
  private static byte[] torn(Inode file) {
    int from = Arrays.mismatch(file.content, file.syncedContent);
    if (from < 0) {
      return file.content;
    }
    byte[] torn = file.content.clone();
    Arrays.fill(torn, from, (from + torn.length + 1) / 2, (byte) 0);
    return torn;
  }

  /** Lists all names, with a hash of each file's content. */
  public String listing() {
    StringBuilder text = new StringBuilder();
    list(root, "", text);
    return text.toString();
  }

  private static void list(Inode inode, String path, StringBuilder text) {
    text.append(path).append(' ').append(Arrays.hashCode(inode.content)).append('\n');
    inode.entries.forEach((name, child) -> list(child, path + "/" + name, text));
  }
}
