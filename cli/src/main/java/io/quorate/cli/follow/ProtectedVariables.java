package io.quorate.cli.follow;

import java.util.regex.Pattern;

/**
 * Well-known variables that make a program load other code, or trust other servers. No such list is
 * complete; only a prefix for all names is.
 */
final class ProtectedVariables {
  private static final Pattern NAMES =
      Pattern.compile(
          String.join(
              "|",
              // The dynamic linker and the C library
              "LD_.*|DYLD_.*|GLIBC_TUNABLES|GCONV_PATH|LOCPATH|NLSPATH|MALLOC_.*|TZDIR",
              "HOSTALIASES|LOCALDOMAIN|RES_OPTIONS|RESOLV_HOST_CONF|TERMINFO.*|TERMCAP",
              // Shells and their tools
              "PATH|HOME|SHELL|SHELLOPTS|BASH_.*|BASHOPTS|ENV|IFS|CDPATH|FPATH|ZDOTDIR",
              "PS[0-4]|PROMPT_COMMAND|GLOBIGNORE|TMPDIR|XDG_.*|EDITOR|VISUAL|BROWSER",
              ".*ASKPASS|(MAN)?PAGER|LESS(OPEN|CLOSE)|TAR_OPTIONS|MAKEFLAGS|SSH_AUTH_SOCK",
              "GIT_(SSH.*|SSL.*|CONFIG.*|EXEC_PATH|EXTERNAL_DIFF|PROXY_COMMAND)",
              "GIT_(DIR|TEMPLATE_DIR|EDITOR|PAGER)",
              // Runtimes
              ".*JAVA_(TOOL_)?OPT(ION)?S|(JVM|MAVEN|GRADLE|CATALINA)_OPTS|JAVA_HOME|CLASSPATH",
              "PYTHON.*|PERL.*|RUBY.*|GEM_(HOME|PATH)|BUNDLE_GEMFILE|LUA_.*|PHPRC|PHP_INI_.*",
              "NODE_(OPTIONS|PATH|EXTRA_CA_CERTS|TLS_.*)|NPM_CONFIG_.*|GOFLAGS|GODEBUG",
              "DOTNET_(STARTUP_HOOKS|ADDITIONAL_DEPS|ROOT)|CORECLR_.*|ERL_.?FLAGS|ERL_LIBS",
              // Connections
              "(HTTPS?|FTP|ALL|NO)_PROXY|SSL_CERT_(FILE|DIR)|SSLKEYLOGFILE|OPENSSL_.*",
              "(CURL|REQUESTS|AWS)_CA_BUNDLE|KRB5_CONFIG|KUBECONFIG|QUORATE_.*"),
          Pattern.CASE_INSENSITIVE);

  private ProtectedVariables() {}

  static boolean contains(String name) {
    return NAMES.matcher(name).matches();
  }
}
