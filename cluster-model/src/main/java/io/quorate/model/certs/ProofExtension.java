package io.quorate.model.certs;

import io.quorate.internal.v1.MachineProof;
import io.quorate.model.machine.MachineProofs;
import java.io.IOException;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.Extension;

/** Writes what {@link MachineProofs} reads. Gateways read it without Bouncy Castle. */
public final class ProofExtension {
  private ProofExtension() {}

  /** None for an empty proof, which is what a machine of release 0.7.0 sends. */
  public static Extension[] of(MachineProof proof) throws IOException {
    return proof.getSignature().isEmpty()
        ? new Extension[0]
        : new Extension[] {
          Extension.create(
              new ASN1ObjectIdentifier(MachineProofs.OID),
              false,
              new DEROctetString(proof.toByteArray()))
        };
  }
}
