/** Commands that create, schedule, list, test and transfer backups. */
package io.quorate.cli.backup;
