package io.quorate.runtime.discovery;

import io.netty.util.NetUtil;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.settings.Settings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses lists of {@link NodeSource}s and the section {@code discovery}. It makes no lookup. */
public final class DiscoverySettings {
  /** The forms of a source, for the descriptions of settings and for errors. */
  public static final String FORMS =
      "`host:port`, `dns+NAME:PORT`, a name of SRV records such as `_quorate._tcp.example.com`, or `consul+SERVICE`";

  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,253}");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|\\[::1]");

  private DiscoverySettings() {}

  /** The sources in a list; none if it is not set. */
  public static List<NodeSource> sources(Settings settings, String key) {
    try {
      return settings.list(key).stream()
          .map(text -> source(settings, key, text))
          .distinct()
          .toList();
    } catch (ConfigException e) {
      throw new ConfigException(key + ": " + e.getMessage(), e);
    }
  }

  private static NodeSource source(Settings settings, String key, String text) {
    if (text.startsWith("_")) {
      return new SrvRecords(text.replaceFirst(":.*", ""), nameServers(settings));
    }
    if (text.startsWith(AddressRecords.PREFIX)) {
      HostPort name = HostPort.parse(text.substring(AddressRecords.PREFIX.length()));
      requireForm(NAME.matcher(name.host()).matches() && name.port() > 0, text);
      return new AddressRecords(name, nameServers(settings));
    }
    if (text.startsWith(ConsulService.PREFIX)) {
      String name = text.substring(ConsulService.PREFIX.length());
      requireForm(NAME.matcher(name).matches(), text);
      // The others need only one running node, but founders must learn of every node with data.
      return new ConsulService(
          name,
          optional(settings, "discovery.consul.tag"),
          agent(settings),
          key.startsWith("founders."));
    }
    requireForm(!text.contains("+"), text);
    return new FixedAddress(HostPort.parse(text));
  }

  private static void requireForm(boolean isValid, String text) {
    if (!isValid) {
      throw new ConfigException("\"" + text + "\" must be " + FORMS);
    }
  }

  private static NameServers nameServers(Settings settings) {
    return new NameServers(
        settings.list("discovery.dns_servers").stream()
            .map(DiscoverySettings::nameServer)
            .toList());
  }

  private static HostPort nameServer(String text) {
    HostPort server =
        isIp(text) || !text.contains(":") ? new HostPort(text, 53) : HostPort.parse(text);
    if (!isIp(server.host())) {
      throw new ConfigException(
          "discovery.dns_servers has \"" + text + "\", which is no IP address");
    }
    return server;
  }

  private static boolean isIp(String text) {
    return NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text);
  }

  private static ConsulAgent agent(Settings settings) {
    URI url = url(settings.required("discovery.consul.url"));
    Optional<Path> token = path(settings, "discovery.consul.token_file");
    Optional<Path> ca = path(settings, "discovery.consul.ca");
    if (url.getScheme().equals("http")) {
      if (ca.isPresent()) {
        throw new ConfigException(
            "discovery.consul.ca is set, so discovery.consul.url must begin with https");
      }
      if (!LOOPBACK.matcher(url.getHost()).matches() && !settings.flag("plaintext")) {
        throw new ConfigException(
            "discovery.consul.url is not a loopback address, so it requires TLS: use https, or set plaintext: true if the network is trusted");
      }
    }
    return new ConsulAgent(url, token, ca);
  }

  private static URI url(String text) {
    String invalid = "discovery.consul.url must be like https://consul.example.com:8501";
    try {
      URI url = new URI(text.replaceFirst("/$", ""));
      if (url.getHost() == null || !text.matches("https?://[^@?#]+")) {
        throw new ConfigException(invalid);
      }
      return url;
    } catch (URISyntaxException e) {
      throw new ConfigException(invalid, e);
    }
  }

  private static Optional<Path> path(Settings settings, String key) {
    return optional(settings, key).map(_ -> settings.path(key));
  }

  /** The environment can't remove a key of the file, but can set it to empty. */
  private static Optional<String> optional(Settings settings, String key) {
    return settings.text(key).filter(text -> !text.isBlank());
  }
}
