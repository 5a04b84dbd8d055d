package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A key that signs users' tokens. */
public record SigningKeyInfo(
    @Schema("The `kid` header of its tokens") String keyId,
    @Schema(
            value = "A key passes through these states in order",
            values = {"published", "signing", "verifying"})
        String state,
    @Schema(format = "date-time") String createdAt,
    @Schema(value = "When it began to sign, or will", format = "date-time") String signsFrom,
    @Schema("The master key that encrypts the private key; null: not encrypted")
        @Nullable String masterKey) {}
