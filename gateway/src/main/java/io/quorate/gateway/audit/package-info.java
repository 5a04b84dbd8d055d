/** Reads the audit log, and writes the events that are not catalog changes. */
package io.quorate.gateway.audit;
