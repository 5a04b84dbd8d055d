package io.quorate.gateway.etcd.auth;

import com.google.protobuf.ByteString;
import java.security.cert.X509Certificate;

/**
 * Reads the key identifiers of RFC 5280, 4.2.1. They only narrow a search, so one that is absent,
 * malformed or unusually long is returned as empty.
 */
final class KeyIds {
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final int FIRST_FIELD = 0x80;

  private KeyIds() {}

  static ByteString ofSubject(X509Certificate certificate) {
    return unwrap(certificate, "2.5.29.14", OCTET_STRING, OCTET_STRING);
  }

  static ByteString ofIssuer(X509Certificate certificate) {
    return unwrap(certificate, "2.5.29.35", OCTET_STRING, SEQUENCE, FIRST_FIELD);
  }

  /** Enters nested DER values with these tags, each of which must have a length of one byte. */
  private static ByteString unwrap(X509Certificate certificate, String extension, int... tags) {
    byte[] encoded = certificate.getExtensionValue(extension);
    ByteString value = encoded == null ? ByteString.EMPTY : ByteString.copyFrom(encoded);
    for (int tag : tags) {
      int length = value.size() < 2 ? -1 : value.byteAt(1);
      if (length < 0 || length > value.size() - 2 || Byte.toUnsignedInt(value.byteAt(0)) != tag) {
        return ByteString.EMPTY;
      }
      value = value.substring(2, 2 + length);
    }
    return value;
  }
}
