/** Tenants and issuers as code: {@code quorate apply} and {@code quorate export}. */
@NullMarked
package io.quorate.cli.apply;

import org.jspecify.annotations.NullMarked;
