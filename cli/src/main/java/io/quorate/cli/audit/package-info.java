/** {@code quorate audit}: lists and exports audit logs, and verifies their hash chains. */
package io.quorate.cli.audit;
