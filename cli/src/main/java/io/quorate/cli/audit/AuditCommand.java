package io.quorate.cli.audit;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.RowWriter;
import io.quorate.cli.output.Table;
import io.quorate.client.Audit;
import io.quorate.client.admin.AuditEntry;
import io.quorate.client.admin.AuditPage;
import io.quorate.client.admin.AuditRequests.GetAuditSettings;
import io.quorate.client.admin.AuditRequests.UpdateAuditSettings;
import io.quorate.client.admin.AuditSettings;
import io.quorate.internal.v1.AuditPosition;
import io.quorate.model.audit.AuditChain;
import io.quorate.model.audit.AuditLine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code quorate audit}: reads audit logs, as staff or as a tenant's owner. */
@Command(
    name = "audit",
    header = "Read and verify audit logs.",
    footer = {
      "  quorate audit list --since 2h",
      "  quorate audit export -o audit.ndjson",
      "  quorate audit verify audit.ndjson"
    })
public final class AuditCommand extends CommandGroup {
  static final int PAGE_ENTRIES = 1_000;

  @Command(
      name = "list",
      header = "List entries, newest first.",
      footer = {
        "  quorate audit list --since 2h",
        "  quorate audit list --action 'session.*' --result unauthenticated",
        "  quorate audit list --tenant default --limit 1000 -o jsonl"
      })
  void list(
      @Mixin ResultOptions options,
      @Mixin AuditFilterOptions filter,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "50",
              description = "Maximum number of entries (default: ${DEFAULT-VALUE}).")
          int limit) {
    UsageChecks.check("--limit", limit, 1, Integer.MAX_VALUE);
    Table<AuditEntry> table =
        Table.of(AuditEntry.class)
            .number("LINE", AuditEntry::sequence)
            .text("TIME", AuditEntry::time)
            .text("WHO", AuditCommand::who)
            .text("ACTION", AuditEntry::action)
            .text("TARGET", AuditEntry::target)
            .text("RESULT", AuditEntry::result);
    Audit audit = audit(options);
    Map<String, String> parameters = filter.parameters();
    int left = limit;
    RowWriter<AuditEntry> rows = options.rows(table);
    while (left > 0) {
      parameters.put("limit", Integer.toString(Math.min(left, PAGE_ENTRIES)));
      AuditPage page = audit.page(parameters);
      page.items().forEach(rows::write);
      left -= page.items().size();
      String next = page.nextPageToken();
      if (next == null) {
        break;
      }
      parameters.put("page_token", next);
    }
    rows.end();
  }

  private static String who(AuditEntry entry) {
    AuditEntry.Actor actor = entry.actor();
    String address = Objects.requireNonNullElse(actor.address(), "");
    return actor.subject() == null
        ? address
        : RecordFormatter.user(
            actor.tenant() + "/" + actor.subject() + (address.isEmpty() ? "" : "@" + address),
            actor.displayName());
  }

  @Command(
      name = "export",
      header = "Export a log as NDJSON, oldest entry first.",
      description = {
        "\"previous\" of each line is the SHA-256 of the line before it, without its newline. To",
        "append new entries to an earlier export, pass its last line number with --after."
      },
      footer = {
        "  quorate audit export -o audit.ndjson",
        "  quorate audit export --after 1204 >> audit.ndjson"
      })
  void export(
      @Mixin GatewayOptions options,
      @Mixin AuditFilterOptions filter,
      @Option(
              names = "--after",
              paramLabel = "LINE",
              defaultValue = "0",
              description = "Only entries after this line number.")
          long after,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              description = "The file to create (default: standard output).")
          @Nullable Path file)
      throws IOException {
    Audit audit = audit(options);
    if (file == null || Shell.isStream(file)) {
      write(audit, filter.parameters(), after, shell.data());
      return;
    }
    try (OutputStream out = Files.newOutputStream(PrivateFiles.create(file))) {
      write(audit, filter.parameters(), after, out);
    } catch (FileAlreadyExistsException e) {
      throw new CliException(ExitCode.USAGE, file + " exists; name another file", e);
    }
  }

  private static void write(
      Audit audit, Map<String, String> parameters, long after, OutputStream out)
      throws IOException {
    long reached = after;
    byte[] page = audit.export(parameters, reached, PAGE_ENTRIES);
    while (page.length > 0) {
      out.write(page);
      reached = lastSequence(page);
      page = audit.export(parameters, reached, PAGE_ENTRIES);
    }
  }

  private static long lastSequence(byte[] lines) {
    int start = lines.length - 1;
    while (start > 0 && lines[start - 1] != '\n') {
      start--;
    }
    return AuditLine.read(Arrays.copyOfRange(lines, start, lines.length)).getSequence();
  }

  @Command(
      name = "verify",
      header = "Verify the hash chain of a log.",
      description = {
        "Reads an export or, without FILE, the log on the server, and reports the first entry that",
        "was changed, removed or moved. A log that was rewritten as a whole has a valid chain. To",
        "detect that, store the printed LINE:DIGEST elsewhere and pass it with --expect later."
      },
      footer = {
        "  quorate audit verify",
        "  quorate audit verify audit.ndjson --expect 1204:5feceb66ffc8..."
      })
  void verify(
      @Mixin ResultOptions options,
      @Option(
              names = "--tenant",
              paramLabel = "NAME",
              description = "The tenant's log (default: your own; for operators, the cluster's).")
          @Nullable String tenant,
      @Option(
              names = "--expect",
              paramLabel = "LINE:DIGEST",
              converter = NotedConverter.class,
              description = "The LINE:DIGEST of an earlier check; can be repeated.")
          @Nullable List<AuditPosition> noted,
      @Parameters(arity = "0..1", paramLabel = "FILE", description = "An export, or \"-\".")
          @Nullable String file)
      throws IOException {
    shell.warnIfIgnored(
        file != null && tenant != null, "--tenant", "the file is verified as it is");
    List<AuditPosition> expected = noted == null ? List.of() : noted;
    AuditChain chain;
    try {
      if (file == null) {
        Map<String, String> log = tenant == null ? Map.of() : Map.of("tenant", tenant);
        chain = Verification.ofCluster(audit(options), log, expected);
      } else {
        try (InputStream lines =
            file.equals("-") ? shell.in() : Files.newInputStream(Path.of(file))) {
          chain = Verification.ofFile(lines, expected);
        }
      }
    } catch (AuditChain.BrokenException broken) {
      throw new CliException(
          ExitCode.ERROR, "the audit log was changed: " + broken.getMessage(), broken);
    }
    AuditPosition first = chain.first();
    AuditPosition last = chain.last();
    if (first == null || last == null) {
      shell.say("The log is empty.");
      return;
    }
    shell.say(
        "Lines %s to %s are intact. Save this elsewhere for --expect:"
            .formatted(first.getSequence() + 1, last.getSequence()));
    options.print(
        new Verified(first.getSequence() + 1, last.getSequence(), AuditLine.hex(last.getDigest())),
        verified -> verified.lastLine() + ":" + verified.digest());
  }

  /** The intact lines of a log, with the digest of the last. */
  record Verified(long firstLine, long lastLine, String digest) {}

  @Command(
      name = "settings",
      header = "Show or change the retention of logs, as an operator.",
      footer = {"  quorate audit settings", "  quorate audit settings --max-age 90d"})
  void settings(
      @Mixin ResultOptions options,
      @Option(
              names = "--max-age",
              paramLabel = "TIME",
              description = "Retention time, such as 365d.")
          @Nullable String maxAge,
      @Option(
              names = "--max-lines",
              paramLabel = "N",
              description = "Maximum number of entries in the cluster's log.")
          @Nullable Long maxLines,
      @Option(
              names = "--max-tenant-lines",
              paramLabel = "N",
              description = "Maximum number of entries in each tenant's log.")
          @Nullable Long maxTenantLines) {
    boolean isChange = maxAge != null || maxLines != null || maxTenantLines != null;
    AuditSettings settings =
        options
            .admin()
            .call(
                isChange
                    ? new UpdateAuditSettings(maxAge, maxLines, maxTenantLines)
                    : new GetAuditSettings());
    options.print(
        settings,
        now ->
            String.format(
                Locale.ROOT,
                "kept for %s; %,d lines of the cluster, %,d of each tenant",
                now.maxAge(),
                now.maxLines(),
                now.maxTenantLines()));
  }

  private static Audit audit(GatewayOptions options) {
    return options.client(Audience.ANY).admin().audit();
  }

  /** Parses the {@code LINE:DIGEST} that {@code verify} prints. */
  static final class NotedConverter implements ITypeConverter<AuditPosition> {
    @Override
    public AuditPosition convert(String text) {
      int colon = text.indexOf(':');
      try {
        return Verification.position(
            Long.parseLong(text.substring(0, Math.max(0, colon))), text.substring(colon + 1));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("\"" + text + "\" is not LINE:DIGEST");
      }
    }
  }
}
