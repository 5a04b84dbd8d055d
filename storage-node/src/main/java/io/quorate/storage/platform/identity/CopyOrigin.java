package io.quorate.storage.platform.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.model.machine.MovedFrom;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When this copy of the cluster began. A clone has the original's catalog and logs, so only the
 * place where its nodes run sets it apart: copied files have other inodes, and a disk image that
 * runs beside its original has another address.
 *
 * <p>A node that is new, or starts in another place, assumes that its copy begins now. It then
 * adopts any earlier time that a peer reports. A cluster therefore keeps its time while nodes are
 * added, replaced or moved one by one, and gets a new one only if all nodes change at once. A node
 * also keeps its time if an operator states in {@link MovedFrom} that it has only moved.
 *
 * <p>The file {@code origin} has one line: {@code quorate-origin 1 <place> <Unix milliseconds>}.
 * Thread-safe; changes block for a sync.
 */
public final class CopyOrigin {
  private static final Logger LOG = LoggerFactory.getLogger(CopyOrigin.class);

  private static final String HEADER = "quorate-origin 1 ";
  private static final Pattern CONTENT = Pattern.compile(HEADER + "([0-9a-f]{16}) (\\d{1,18})\n");

  /** The nodes of one copy start within this time. */
  private static final long START_SPREAD_MS = 600_000;

  private final Path file;
  private final String place;
  private final boolean isNewNode;
  private final Set<String> heardFrom = ConcurrentHashMap.newKeySet();
  private volatile long beganAtMs;

  /** When this process first ran in a new place; 0 if the node has run here before. */
  private final long arrivedAtMs;

  private CopyOrigin(Path file, String place, long beganAtMs, boolean isNewNode, long arrivedAtMs) {
    this.arrivedAtMs = arrivedAtMs;
    this.isNewNode = isNewNode;
    this.file = file;
    this.place = place;
    this.beganAtMs = beganAtMs;
  }

  /**
   * Reads the directory's record, and renews it if the node has not run in this place before.
   *
   * @param address the one that the node advertises
   */
  public static CopyOrigin open(DataDirectory directory, String address, long nowMs) {
    Path file = directory.path().resolve("origin");
    Path statement = directory.path().resolve(MovedFrom.FILE);
    boolean isNewNode = directory.identity().clusterId().isEmpty();
    try {
      String place = place(directory.path(), address);
      long beganAtMs = nowMs;
      if (Files.exists(file)) {
        Matcher stored = CONTENT.matcher(new String(Files.readAllBytes(file), UTF_8));
        if (stored.matches() && stored.group(1).equals(place)) {
          // The statement of an abandoned move would hold for a later image of this disk.
          Files.deleteIfExists(statement);
          return new CopyOrigin(file, place, Long.parseLong(stored.group(2)), isNewNode, 0);
        }
        if (stored.matches() && hasMovedFrom(stored.group(1), directory.path(), statement)) {
          beganAtMs = Long.parseLong(stored.group(2));
        } else {
          LOG.info("data directory was copied, or the node has a new address address={}", address);
        }
      } else if (!isNewNode) {
        // Earlier versions kept no record, and their schedules must go on after the upgrade.
        beganAtMs = 0;
      }
      CopyOrigin origin = new CopyOrigin(file, place, beganAtMs, isNewNode, nowMs);
      origin.store(beganAtMs);
      Files.deleteIfExists(statement);
      return origin;
    } catch (IOException e) {
      throw new IdentityException(file + " can't be used: " + e.getMessage(), e);
    }
  }

  /** Copied files have another inode, so the statement does not hold for them. */
  private static boolean hasMovedFrom(String place, Path directory, Path statement)
      throws IOException {
    Optional<String> former =
        Files.exists(statement)
            ? MovedFrom.address(new String(Files.readAllBytes(statement), UTF_8))
            : Optional.empty();
    return former.isPresent() && place(directory, former.get()).equals(place);
  }

  /** Leaves out the device's number, which can change when the machine restarts. */
  private static String place(Path directory, String address) throws IOException {
    Object inode =
        directory.getFileSystem().supportedFileAttributeViews().contains("unix")
            ? Files.getAttribute(directory.resolve(DataDirectory.LOCK), "unix:ino")
            : "";
    return HexFormat.of().toHexDigits(XxHash64.hash((address + " " + inode).getBytes(UTF_8)));
  }

  public long beganAtMs() {
    return beganAtMs;
  }

  /**
   * What this node has stored before this time may be another copy's. It is 0 for a node that has
   * started empty, because such a node gets its data from the running cluster.
   */
  public long clonedAtMs() {
    return isNewNode ? 0 : beganAtMs;
  }

  /** Whether this copy of the cluster has begun with this start of the node. */
  public boolean isFirstStart() {
    return arrivedAtMs > 0 && arrivedAtMs - beganAtMs < START_SPREAD_MS;
  }

  /** Records that a peer's time has been merged. */
  public void confirm(String peerId) {
    heardFrom.add(peerId);
  }

  /**
   * Whether a majority of these voters has no earlier time, so that not only this node is a copy.
   */
  public boolean isConfirmed(String nodeId, Collection<String> voters) {
    return 2 * voters.stream().filter(id -> id.equals(nodeId) || heardFrom.contains(id)).count()
        > voters.size();
  }

  /** Adopts a peer's time, if that is earlier. */
  public synchronized void merge(long peersMs) throws IOException {
    if (peersMs < beganAtMs) {
      store(peersMs);
    }
  }

  private void store(long ms) throws IOException {
    DurableFiles.replace(file, ByteBuffer.wrap((HEADER + place + " " + ms + "\n").getBytes(UTF_8)));
    beganAtMs = ms;
  }
}
