package io.quorate.model.certs;

import io.netty.util.NetUtil;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.jspecify.annotations.Nullable;

/** The name constraints of a chain of authorities (RFC 5280, 4.2.1.10). Pure. */
record PermittedNames(AuthorityChain chain) {
  private static final String PLACEHOLDER = "quorate-unnamed.";

  /**
   * Returns the alternative names of a server's certificate.
   *
   * <p>The JDK applies DNS constraints to the common name of a certificate without a DNS name. If
   * that would fail, the result also has a permitted name that no host uses.
   *
   * @throws io.quorate.proto.config.ConfigException if a name is not permitted
   */
  List<GeneralName> of(CertificateKind kind, String name, Collection<String> hosts) {
    String subject = kind.subject(name);
    require(new GeneralName(new X500Name(subject)), "the subject " + subject);
    List<GeneralName> names = new ArrayList<>();
    for (String host : hosts.stream().distinct().toList()) {
      names.add(require(nameOf(host), host));
    }
    if (hosts.stream().allMatch(PermittedNames::isAddress) && !isPermitted(nameOf(name))) {
      names.add(
          placeholder()
              .orElseGet(
                  () -> require(nameOf(name), name + ", which Java clients take for a host")));
    }
    return names;
  }

  private Optional<GeneralName> placeholder() {
    return chain.authorities().stream()
        .flatMap(authority -> constraints(authority).stream())
        .flatMap(constraints -> subtrees(constraints.getPermittedSubtrees()))
        .map(GeneralSubtree::getBase)
        .filter(base -> base.getTagNo() == GeneralName.dNSName)
        .map(base -> nameOf(PLACEHOLDER + base.getName().toString().replaceFirst("^\\.", "")))
        .filter(this::isPermitted)
        .findFirst();
  }

  private boolean isPermitted(GeneralName name) {
    return chain.authorities().stream().allMatch(authority -> permits(authority, name));
  }

  private GeneralName require(GeneralName name, String text) {
    for (X509Certificate authority : chain.authorities()) {
      if (!permits(authority, name)) {
        throw AuthorityChain.unusable(
            authority,
            "has name constraints that don't permit "
                + text
                + "; use a permitted name, or have the authority issued again");
      }
    }
    return name;
  }

  private static boolean permits(X509Certificate authority, GeneralName name) {
    Optional<NameConstraints> constraints = constraints(authority);
    if (constraints.isEmpty()) {
      return true;
    }
    PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
    validator.intersectPermittedSubtree(
        subtrees(constraints.get().getPermittedSubtrees()).toArray(GeneralSubtree[]::new));
    subtrees(constraints.get().getExcludedSubtrees()).forEach(validator::addExcludedSubtree);
    try {
      validator.checkPermitted(name);
      validator.checkExcluded(name);
      return true;
    } catch (NameConstraintValidatorException outside) {
      return false;
    }
  }

  private static Optional<NameConstraints> constraints(X509Certificate authority) {
    return Optional.ofNullable(authority.getExtensionValue(Extension.nameConstraints.getId()))
        .map(value -> NameConstraints.getInstance(ASN1OctetString.getInstance(value).getOctets()));
  }

  private static Stream<GeneralSubtree> subtrees(GeneralSubtree @Nullable [] subtrees) {
    return subtrees == null ? Stream.empty() : Arrays.stream(subtrees);
  }

  private static GeneralName nameOf(String host) {
    return new GeneralName(isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private static boolean isAddress(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }
}
