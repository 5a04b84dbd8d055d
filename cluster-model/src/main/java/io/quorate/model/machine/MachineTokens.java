package io.quorate.model.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.MachineGrant;
import io.quorate.internal.v1.MachineToken;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;

/**
 * The text of a machine token: {@code qm1_}, and in base64url a {@link MachineToken} followed by
 * the first four bytes of its SHA-256, which reveal an incomplete copy.
 */
public final class MachineTokens {
  public static final int SECRET_BYTES = 24;
  private static final String PREFIX = "qm1_";
  private static final int CHECKSUM_BYTES = 4;
  private static final int ID_BYTES = 6;

  private MachineTokens() {}

  public static String format(MachineToken token) {
    ByteString content = token.toByteString();
    return PREFIX
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(content.concat(checksum(content)).toByteArray());
  }

  /** Parses a token; throws INVALID_ARGUMENT, without quoting the text, if it is not one. */
  public static MachineToken parse(String text) {
    String compact = text.replaceAll("\\s", "");
    if (!compact.startsWith(PREFIX)) {
      throw QuorateException.invalid(
          "invalid machine token: it does not begin with "
              + PREFIX
              + "; create one with: quorate machine token");
    }
    String damaged = "invalid machine token: it is incomplete or was changed; copy it again";
    try {
      ByteString all =
          ByteString.copyFrom(Base64.getUrlDecoder().decode(compact.substring(PREFIX.length())));
      ByteString content = all.substring(0, Math.max(0, all.size() - CHECKSUM_BYTES));
      if (!all.endsWith(checksum(content))) {
        throw QuorateException.invalid(damaged);
      }
      return MachineToken.parseFrom(content);
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(damaged, e);
    }
  }

  private static ByteString checksum(ByteString content) {
    return digest(content).substring(0, CHECKSUM_BYTES);
  }

  public static ByteString digest(ByteString secret) {
    return ByteString.copyFrom(Sha256.of(secret.toByteArray()));
  }

  /** The id under which a token is stored, listed and revoked. */
  public static String id(ByteString digest) {
    return HexFormat.of().formatHex(digest.toByteArray(), 0, ID_BYTES);
  }

  public static ByteString pin(X509Certificate authority) {
    try {
      return digest(ByteString.copyFrom(authority.getEncoded()));
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate has no encoding", e);
    }
  }

  /** The role as the API names it. */
  public static String role(MachineGrant grant) {
    if (grant.getNode()) {
      return grant.getGateway() ? "both" : "node";
    }
    return "gateway";
  }
}
