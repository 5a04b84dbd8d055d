package io.quorate.cli.audit;

import io.quorate.client.Audit;
import io.quorate.client.admin.AuditHead;
import io.quorate.internal.v1.AuditPosition;
import io.quorate.model.audit.AuditChain;
import io.quorate.model.audit.AuditChain.BrokenException;
import io.quorate.model.audit.AuditLine;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Verifies the hash chain of an audit log; stops at the first entry that breaks it. */
final class Verification {
  private Verification() {}

  /** Verifies an exported log offline. */
  static AuditChain ofFile(InputStream lines, List<AuditPosition> noted)
      throws IOException, BrokenException {
    AuditChain chain = new AuditChain(noted);
    var _ = read(lines, chain);
    chain.end();
    return chain;
  }

  /** Verifies a live log up to its current head; retention may prune old entries meanwhile. */
  static AuditChain ofCluster(Audit audit, Map<String, String> log, List<AuditPosition> noted)
      throws IOException, BrokenException {
    AuditHead head = audit.head(log);
    List<AuditPosition> known = new ArrayList<>(noted);
    if (head.sequence() > 0) {
      known.add(position(head.sequence(), head.digest()));
    }
    AuditChain chain = new AuditChain(known);
    long reached = 0;
    while (reached < head.sequence()
        && read(
            new ByteArrayInputStream(audit.export(log, reached, AuditCommand.PAGE_ENTRIES)),
            chain)) {
      AuditPosition last = chain.last();
      reached = last == null ? 0 : last.getSequence();
    }
    chain.end();
    beginsWhereItShould(chain, head, () -> audit.head(log));
    return chain;
  }

  private static void beginsWhereItShould(
      AuditChain chain, AuditHead before, Supplier<AuditHead> now) throws BrokenException {
    AuditPosition first = chain.first();
    if (first == null) {
      return;
    }
    AuditHead.Position pruned = before.pruned();
    if (pruned.sequence() < first.getSequence()) {
      pruned = now.get().pruned();
    }
    if (pruned.sequence() < first.getSequence()
        || (pruned.sequence() == first.getSequence()
            && !position(pruned.sequence(), pruned.digest()).equals(first))) {
      throw new BrokenException(
          "the log begins at line %s, which does not follow line %s, the last expired one"
              .formatted(first.getSequence() + 1, pruned.sequence()));
    }
  }

  /** Feeds the lines to the chain; returns whether there were any. */
  private static boolean read(InputStream lines, AuditChain chain)
      throws IOException, BrokenException {
    // ISO-8859-1 maps each byte to one character, so the exact bytes are hashed.
    BufferedReader reader =
        new BufferedReader(new InputStreamReader(lines, StandardCharsets.ISO_8859_1));
    boolean any = false;
    for (@Nullable String line = reader.readLine(); line != null; line = reader.readLine()) {
      chain.accept(line.getBytes(StandardCharsets.ISO_8859_1));
      any = true;
    }
    return any;
  }

  static AuditPosition position(long sequence, String digest) {
    return AuditLine.position(sequence, AuditLine.bytes(digest));
  }
}
