/**
 * What every change of the catalog uses: its transaction, the audit log, counters and the format
 * level. Pure.
 */
package io.quorate.storage.control.admin.transaction;
