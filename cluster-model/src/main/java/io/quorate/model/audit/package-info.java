/** The format of audit log lines, and the verification of their hash chain. */
package io.quorate.model.audit;
