/** Connection options, login, and contexts (saved sessions with their tokens). */
package io.quorate.cli.context;
