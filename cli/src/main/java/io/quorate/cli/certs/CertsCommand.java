package io.quorate.cli.certs;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.output.OutputOptions;
import io.quorate.cli.output.Table;
import io.quorate.model.certs.CertificateKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate certs}: manages a development CA and issues certificates. */
@Command(
    name = "certs",
    header = "Issue certificates for nodes, gateways and clients.",
    description = {
      "A small certificate authority in a directory. Its ca.key can issue certificates for",
      "nodes of the cluster: store it elsewhere than on the cluster's machines."
    },
    footer = {
      "  quorate certs ca",
      "  quorate certs issue node n1 --host n1.example --ip 10.0.0.1",
      "  quorate certs issue client reports",
      "  quorate certs show"
    })
public final class CertsCommand extends CommandGroup {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  /** The certificate that a command has written. */
  record Written(String file) {}

  /** The directory of the CA and its issued certificates. */
  static final class Directory {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        defaultValue = "certs",
        description = "The authority's directory (default: ./${DEFAULT-VALUE}).")
    Path path;
  }

  @Command(
      name = "ca",
      header = "Create or rotate the certificate authority.",
      description = {
        "To rotate the authority of a running cluster: run --rotate, copy ca.pem to all",
        "processes and clients, issue all certificates again, run --retire, and copy ca.pem",
        "again. Processes reload changed files within seconds."
      },
      footer = {"  quorate certs ca", "  quorate certs ca --rotate", "  quorate certs ca --retire"})
  void ca(
      @Mixin OutputOptions output,
      @Mixin Directory directory,
      @Option(
              names = "--rotate",
              description = "Sign with a new authority, and keep trusting the old one.")
          boolean rotate,
      @Option(names = "--retire", description = "Trust only the newest authority.") boolean retire,
      @Option(
              names = "--force",
              description = "Replace an existing authority; its certificates become invalid.")
          boolean force)
      throws IOException {
    CertificateAuthority authority = new CertificateAuthority(directory.path);
    UsageChecks.check(
        Stream.of(rotate, retire, force).filter(Boolean::booleanValue).count() <= 1,
        "--rotate, --retire and --force exclude each other");
    if ((rotate || retire) && !authority.exists()) {
      throw CliException.notFound("there is no certificate authority in " + directory.path);
    }
    if (rotate) {
      authority.rotate();
    } else if (retire) {
      authority.retire();
    } else if (authority.exists() && !force) {
      throw CliException.conflict(
          authority.certificateFile()
              + " exists; rotate it with --rotate, or replace it with --force");
    } else {
      authority.create();
    }
    output.print(shell, new Written(authority.certificateFile().toString()), Written::file);
  }

  @Command(
      name = "issue",
      header = "Issue a certificate, with its key, for a node, a gateway or a client.",
      description = {
        "Writes NAME.pem and NAME.key (mode 0600). A node's certificate is valid only for the",
        "node with that id. A client's certificate allows connections to storage nodes; the",
        "rights come from its token."
      },
      footer = {
        "  quorate certs issue node n1 --host n1.example --ip 10.0.0.1",
        "  quorate certs issue gateway gateway --host kv.example",
        "  quorate certs issue client reports --days 30"
      })
  void issue(
      @Mixin OutputOptions output,
      @Parameters(index = "0", paramLabel = "KIND", description = "node, gateway or client.")
          CertificateKind holder,
      @Parameters(index = "1", paramLabel = "NAME", description = "A node's id, or any name.")
          String name,
      @Mixin Directory directory,
      @Option(
              names = "--host",
              paramLabel = "NAME",
              description = "A host name of the server; can be repeated (default: localhost).")
          @Nullable List<String> hosts,
      @Option(
              names = "--ip",
              paramLabel = "ADDRESS",
              description =
                  "An IP address of the server; can be repeated (default: 127.0.0.1 and ::1).")
          @Nullable List<String> addresses,
      @Option(
              names = "--days",
              paramLabel = "N",
              defaultValue = "365",
              description = "Validity in days (default: ${DEFAULT-VALUE}).")
          int days,
      @Option(names = "--force", description = "Replace an existing certificate.") boolean force)
      throws IOException {
    CertificateAuthority authority = new CertificateAuthority(directory.path);
    boolean isHere = hosts == null && addresses == null && holder.isServer();
    UsageChecks.check(
        NAME.matcher(name).matches() && !name.equals("ca"), "\"" + name + "\" is not a valid name");
    UsageChecks.check("--days", days, 1, 3_650);
    UsageChecks.check(
        holder.isServer() || (hosts == null && addresses == null),
        "--host and --ip are not valid for a client certificate");
    if (Files.exists(authority.certificate(name)) && !force) {
      throw CliException.conflict(authority.certificate(name) + " exists; --force replaces it");
    }
    Path file =
        authority.issue(
            holder,
            name,
            isHere ? List.of("localhost") : Objects.requireNonNullElse(hosts, List.of()),
            isHere ? List.of("127.0.0.1", "::1") : Objects.requireNonNullElse(addresses, List.of()),
            Duration.ofDays(days));
    output.print(shell, new Written(file.toString()), Written::file);
  }

  @Command(
      name = "show",
      header = "Show certificates with their hosts, issuers and expiry.",
      footer = {"  quorate certs show", "  quorate certs show /etc/quorate/n1.pem -o json"})
  void show(
      @Mixin OutputOptions output,
      @Parameters(
              arity = "0..*",
              paramLabel = "FILE",
              description = "PEM files (default: those in --dir).")
          @Nullable List<Path> files,
      @Mixin Directory directory)
      throws IOException {
    List<CertificateRow> rows = new ArrayList<>();
    for (Path file : files == null ? pemFiles(directory.path) : files) {
      for (X509Certificate certificate : PemFiles.certificates(file)) {
        rows.add(CertificateRow.of(file, certificate));
      }
    }
    Table<CertificateRow> table =
        Table.of(CertificateRow.class)
            .text("FILE", CertificateRow::file)
            .text("SUBJECT", CertificateRow::subject)
            .text("HOSTS", row -> String.join(" ", row.hosts()))
            .text("ISSUER", CertificateRow::issuer)
            .text("UNTIL", CertificateRow::notAfter);
    output.print(shell, table, rows);
  }

  private static List<Path> pemFiles(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw CliException.notFound("there is no directory " + directory);
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".pem")).sorted().toList();
    }
  }
}
