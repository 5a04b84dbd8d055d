/**
 * The Java client of Quorate. Start with {@link io.quorate.client.QuorateClient}. The manual's page
 * docs/using/JAVA.md has a first program and a tutorial.
 */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
