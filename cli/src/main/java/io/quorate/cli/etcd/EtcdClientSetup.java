package io.quorate.cli.etcd;

import static io.quorate.cli.ExpectedError.emptyIf;

import io.quorate.cli.CliException;
import io.quorate.cli.ConditionalUpdate;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.cli.context.ConnectionOptions.Connection;
import io.quorate.client.Admin;
import io.quorate.client.admin.EtcdRequests.ClientCaInfo;
import io.quorate.client.admin.EtcdRequests.EtcdAccess;
import io.quorate.client.admin.EtcdRequests.GetEtcdAccess;
import io.quorate.client.admin.EtcdRequests.SetClientCas;
import io.quorate.client.admin.UserRequests;
import io.quorate.client.admin.UserRequests.CreateApiKey;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.certs.Signer;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.ClientCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives a client of etcd's API a user and a credential, and describes how it connects. The
 * credential is a client certificate, or an API key if the gateway has no TLS. A user or an
 * authority that exists is kept, so the setup can be repeated to renew a certificate.
 *
 * @param tenant null for the caller's own
 */
public record EtcdClientSetup(Connection connection, @Nullable String tenant) {
  public static final String USER = "etcd-client";
  private static final Duration LIFETIME = Duration.ofDays(365);

  /** What a client needs to connect. Its members are null where they don't apply. */
  public record Credentials(
      String tenant,
      String user,
      List<String> endpoints,
      @Nullable String ca,
      @Nullable String certificate,
      @Nullable String privateKey,
      @Nullable String apiKey) {

    /** The flags of the two programs that most people connect first. */
    public String text() {
      String urls = String.join(",", endpoints);
      if (certificate == null) {
        return """
        etcdctl --endpoints=%s --user=%s/%s:%s get / --prefix
        The API key is shown only now, and expires in a year. kube-apiserver signs in by client
        certificate, which needs a gateway with TLS.\
        """
            .formatted(urls, tenant, user, apiKey);
      }
      return """
      etcdctl --endpoints=%1$s%2$s --cert=%4$s --key=%5$s get / --prefix
      kube-apiserver --etcd-servers=%1$s%3$s --etcd-certfile=%4$s --etcd-keyfile=%5$s
      The certificate expires in a year. Renew it with: quorate etcd client %6$s --tenant %7$s --dir %8$s\
      """
          .formatted(
              urls,
              ca == null ? "" : " --cacert=" + ca,
              ca == null ? "" : " --etcd-cafile=" + ca,
              certificate,
              privateKey,
              user,
              tenant,
              Path.of(certificate).getParent());
    }
  }

  /** Reads a tenant's access, and fails unless the gateway has an etcd port. */
  public EtcdAccess requirePort() {
    EtcdAccess access = connection.client().admin().call(new GetEtcdAccess(tenant));
    if (endpoints(access).isEmpty()) {
      throw CliException.conflict(
          "the gateway does not serve etcd's API; set etcd.listen in its configuration, or start `quorate dev` with --etcd PORT");
    }
    return access;
  }

  List<String> endpoints(EtcdAccess access) {
    if (!access.advertiseUrls().isEmpty() || access.port() == null) {
      return access.advertiseUrls();
    }
    return List.of(
        (access.tls() ? "https://" : "http://")
            + connection.client().server().getHost()
            + ":"
            + access.port());
  }

  /**
   * Sets a client up.
   *
   * @param roles that the user must have; null for those of an existing user, or else writer
   * @param directory holds the tenant's authority and its certificates; null for {@code
   *     TENANT-etcd}
   */
  public Credentials run(String user, @Nullable List<String> roles, @Nullable Path directory)
      throws IOException {
    EtcdAccess access = requirePort();
    if (access.shards() != 1) {
      throw CliException.conflict(
          "etcd's API needs a tenant with one shard, and %s has %s; create one with: quorate tenant create NAME --etcd"
              .formatted(access.tenant(), access.shards()));
    } else if (Boolean.FALSE.equals(access.enabled())) {
      throw CliException.conflict(
          "etcd's API is off for this tenant; an operator turns it on with: quorate tenant update %s --etcd"
              .formatted(access.tenant()));
    }
    UsageChecks.check(
        !user.equals("ca"), "the user can't be named ca, since ca.pem is the authority's file");
    Admin admin = connection.client().admin();
    createUser(admin, user, roles);
    if (!access.tls()) {
      String key =
          admin.call(new CreateApiKey("etcd client", user, List.of(), "365d", tenant)).apiKey();
      return new Credentials(access.tenant(), user, endpoints(access), null, null, null, key);
    }
    Path files = Objects.requireNonNullElse(directory, Path.of(access.tenant() + "-etcd"));
    CertificateAuthority authority =
        registered(admin, access, new CertificateAuthority(files.toAbsolutePath()));
    String from = admin.call(new UserRequests.GetUser(user, tenant)).certificatesFrom();
    Signer.Validity validity =
        Signer.fromNow(LIFETIME).notBefore(from == null ? Instant.EPOCH : Instant.parse(from));
    Path certificate =
        authority.issue(CertificateKind.CLIENT, user, List.of(), List.of(), validity);
    return new Credentials(
        access.tenant(),
        user,
        endpoints(access),
        connection.ca(),
        certificate.toString(),
        authority.privateKey(user).toString(),
        null);
  }

  private void createUser(Admin admin, String user, @Nullable List<String> roles) {
    var known =
        emptyIf(ErrorCode.NOT_FOUND, () -> admin.call(new UserRequests.GetUser(user, tenant)));
    if (known.isEmpty()) {
      List<String> granted = Objects.requireNonNullElse(roles, List.of(Role.WRITER.id()));
      var _ = admin.call(new CreateUser(user, granted, null, true, tenant));
    } else if (known.get().disabled()) {
      throw CliException.conflict(
          "user %s is disabled; enable it first with `quorate user enable`, or choose another name"
              .formatted(user));
    } else if (roles != null && !Set.copyOf(roles).equals(Set.copyOf(known.get().roles()))) {
      throw CliException.conflict(
          "user %s exists with other roles (%s); change them with `quorate user update`, or choose another name"
              .formatted(user, String.join(", ", known.get().roles())));
    }
  }

  /** Creates and registers an authority, or checks that the tenant still trusts an existing one. */
  private CertificateAuthority registered(
      Admin admin, EtcdAccess access, CertificateAuthority authority) throws IOException {
    boolean isNew = !authority.exists();
    if (isNew) {
      authority.create();
    }
    ClientCa signing = ClientCa.parse(Files.readAllBytes(authority.certificateFile())).get(0);
    if (isNew) {
      try {
        var _ = ConditionalUpdate.retried(() -> add(admin, signing, authority.certificateFile()));
      } catch (QuorateException e) {
        // The next attempt would take the authority for one that was removed.
        if (e.code() != ErrorCode.OUTCOME_UNKNOWN) {
          authority.delete();
        }
        throw e;
      }
    } else if (access.clientCas().stream()
        .noneMatch(known -> known.fingerprint().equals(signing.fingerprint()))) {
      // The authority may have been removed to lock its certificates out.
      throw CliException.conflict(
          "tenant %s does not trust the authority in %s. Give another --dir for a new authority, or let all certificates of this one sign in with: quorate etcd trust --add %s%s"
              .formatted(
                  access.tenant(),
                  authority.directory(),
                  authority.certificateFile(),
                  tenant == null ? "" : " --tenant " + tenant));
    }
    return authority;
  }

  private EtcdAccess add(Admin admin, ClientCa authority, Path file) throws IOException {
    EtcdAccess current = admin.call(new GetEtcdAccess(tenant));
    return admin.call(
        new SetClientCas(
            trustedPem(current) + authority.pem(),
            tenant,
            new ProofOptions().pem(current, List.of(authority), List.of(file)),
            null,
            current.etag()));
  }

  static String trustedPem(EtcdAccess access) {
    return access.clientCas().stream().map(ClientCaInfo::pem).collect(Collectors.joining());
  }
}
