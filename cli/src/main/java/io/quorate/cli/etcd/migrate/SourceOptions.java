package io.quorate.cli.etcd.migrate;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayUrl;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.Console;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How to reach the old etcd. The options have the names of etcdctl's. */
final class SourceOptions {

  @Option(
      names = "--endpoints",
      required = true,
      split = ",",
      paramLabel = "URL",
      description = "The members of the old etcd, and not the load balancer that will be switched.")
  List<String> endpoints = List.of();

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "PEM file of the authority of etcd's certificate.")
  @Nullable Path authority;

  @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate for etcd.")
  @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "The key of that certificate.")
  @Nullable Path key;

  @Option(names = "--user", paramLabel = "NAME", description = "A user of etcd with the role root.")
  @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with that user's password, or - for standard input (default: a prompt).")
  @Nullable Path passwordFile;

  @Option(
      names = "--retry-for",
      paramLabel = "SECONDS",
      description = "How long to retry while etcd is unavailable (default: 60).")
  int retrySeconds = 60;

  Source open(Shell shell) throws IOException {
    UsageChecks.check("--retry-for", retrySeconds, 0, Integer.MAX_VALUE);
    UsageChecks.check((certificate == null) == (key == null), "--cert and --key need each other");
    UsageChecks.check(user != null || passwordFile == null, "--password-file needs --user");
    UsageChecks.check(
        user == null || !user.contains(":"),
        "--user takes only the name; give the password with --password-file, or at the prompt");
    List<URI> urls = endpoints.stream().map(this::url).toList();
    boolean isTls = urls.stream().allMatch(url -> url.getScheme().equals("https"));
    UsageChecks.check(
        isTls || (!hasTlsFiles() && urls.stream().allMatch(url -> url.getScheme().equals("http"))),
        "with TLS, all --endpoints must begin with https://");
    HttpClientOptions options = new HttpClientOptions().setSsl(isTls).setUseAlpn(isTls);
    if (authority != null) {
      options.setTrustOptions(new PemTrustOptions().addCertValue(read(shell, authority)));
    }
    if (certificate != null && key != null) {
      options.setKeyCertOptions(
          new PemKeyCertOptions()
              .setCertValue(read(shell, certificate))
              .setKeyValue(read(shell, key)));
    }
    Source.Login login = user == null ? null : new Source.Login(user, password(shell));
    return new Source(new SourceLink(urls, options), login, Duration.ofSeconds(retrySeconds));
  }

  private static Buffer read(Shell shell, Path file) throws IOException {
    return Buffer.buffer(shell.readText(file));
  }

  private boolean hasTlsFiles() {
    return authority != null || certificate != null;
  }

  URI url(String given) {
    String invalid = "invalid --endpoints: " + given + " is not of the form https://HOST:PORT";
    try {
      boolean isTls = hasTlsFiles() && !given.contains("://");
      URI url = new URI(isTls ? "https://" + given : GatewayUrl.withScheme(given));
      UsageChecks.check(
          List.of("http", "https").contains(String.valueOf(url.getScheme()))
              && url.getHost() != null
              && url.getPort() > 0
              && url.getPort() < 65_536,
          invalid);
      return url;
    } catch (URISyntaxException e) {
      throw CliException.usage(invalid);
    }
  }

  private String password(Shell shell) throws IOException {
    if (passwordFile != null) {
      return shell.readSecret(passwordFile);
    }
    Console console = shell.console();
    char[] typed = console == null ? null : console.readPassword("etcd password of %s: ", user);
    if (typed == null) {
      throw CliException.usage(
          "there is no terminal to ask for the password; give --password-file");
    }
    return new String(typed);
  }
}
