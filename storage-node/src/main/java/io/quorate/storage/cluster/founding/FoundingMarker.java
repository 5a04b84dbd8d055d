package io.quorate.storage.cluster.founding;

import io.quorate.internal.v1.Finding;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.finding.Findings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file outside the data directory, which says that an initial node has had a cluster. It
 * tells the loss of all disks from a first start. Methods block.
 */
record FoundingMarker(String nodeId, Path directory) {
  private static final Logger LOG = LoggerFactory.getLogger(FoundingMarker.class);

  /** Other nodes read this code, so it must not change. */
  private static final String CODE = "data_lost";

  private static final String OVERRIDE =
      "To found a new, empty cluster, run on one node: quorate node --config FILE --found";

  private static final String REMEDY =
      "Bring the data directories back, or rebuild the cluster from a backup. " + OVERRIDE;

  /** The finding by which an empty node tells its peers that it has had a cluster. */
  Optional<Finding> finding() {
    return Optional.of(file())
        .filter(Files::exists)
        .map(_ ->
            Findings.warning(
                CODE, "%s has had a cluster, as %s shows".formatted(nodeId, file()), REMEDY));
  }

  /** Why empty nodes with these answers must not found a cluster by themselves. */
  Optional<String> objection(Collection<NodeAnswer> answers) {
    Stream<Finding> ofPeers =
        answers.stream()
            .flatMap(answer ->
                answer instanceof NodeAnswer.Answered answered
                    ? answered.status().getFindingsList().stream()
                    : Stream.empty());
    return Stream.concat(finding().stream(), ofPeers)
        .filter(finding -> finding.getCode().equals(CODE))
        .findFirst()
        .map(finding -> finding.getMessage() + ". " + REMEDY)
        .or(() ->
            isWritable()
                ? Optional.empty()
                : Optional.of(
                    "it can't tell a first start from a lost disk, because it can't write %s. %s"
                        .formatted(file(), OVERRIDE)));
  }

  /** A node that can't write the file needs none, because it never founds a cluster by itself. */
  void write() {
    try {
      if (!Files.exists(file()) && isWritable()) {
        DurableFiles.replace(file(), ByteBuffer.allocate(0));
      }
    } catch (IOException e) {
      LOG.error("founding marker not written, retrying at the next start file={}", file(), e);
    }
  }

  private boolean isWritable() {
    try {
      return Files.isWritable(Files.createDirectories(directory));
    } catch (IOException e) {
      LOG.debug("directory of founding markers not created directory={}", directory, e);
      return false;
    }
  }

  private Path file() {
    return directory.resolve(nodeId);
  }
}
