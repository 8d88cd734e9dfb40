# What the load tests share: builds when needed, and runs one main class in a scratch directory.
# Sourced by them; works from any directory.

HOME_DIR=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
readonly HOME_DIR
readonly CLASS_PATH_GOAL=org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath
TOOL=load-tests/$(basename "$0")
readonly TOOL

die() { # CODE MESSAGE
  echo "$TOOL: $2" >&2
  exit "$1"
}

readonly BUILD=$HOME_DIR/target/bench
readonly WORK=$BUILD/load-tests
readonly CLASS_PATH_FILE=$WORK/classpath
readonly RUN_JAR=$BUILD/quarkus-app/quarkus-run.jar
# Carries the start time of the last build, so that an edit during that build counts as newer.
readonly STAMP=$WORK/built

# Builds the bench profile. Maven prints to standard error, away from the results.
package() { # MAVEN_OPTION...
  type -P mvn >/dev/null || die 6 "mvn is not on the PATH; install Maven 3.8 or newer"
  mkdir -p "$WORK"
  touch "$WORK/begun"
  (cd "$HOME_DIR" && mvn -B -ntp -Pbench "$@" package "$CLASS_PATH_GOAL" \
    "-Dmdep.outputFile=$CLASS_PATH_FILE" </dev/null >&2) || die 6 "the build failed: mvn -Pbench package"
  mv "$WORK/begun" "$STAMP"
}

# Builds only if a source changed.
build() {
  local sources=("$HOME_DIR"/{pom.xml,proto,src/main,src/test/java,load-tests/src})
  if [[ ! -f $STAMP || ! -f $RUN_JAR || -n $(find "${sources[@]}" -newer "$STAMP" -print -quit) ]]; then
    echo "-- building (the first build takes a few minutes)" >&2
    package -q -DskipTests
  fi
}

class_path() {
  printf '%s' "$BUILD/test-classes:$BUILD/classes:$(<"$CLASS_PATH_FILE")"
}

find_java() {
  JAVA=$(type -P "${JAVA_HOME:+$JAVA_HOME/bin/}java") ||
    die 6 "no Java found; install a JDK 17 or newer, or set JAVA_HOME to one"
}

# Takes --dir out of the options, which are left in OPTIONS.
take_dir() { # OPTION...
  DIR=$WORK
  OPTIONS=()
  while (($# > 0)); do
    case $1 in
      --dir=*) DIR=${1#*=} ;;
      --dir)
        (($# > 1)) || die 2 "--dir needs a value"
        shift
        DIR=$1
        ;;
      *) OPTIONS+=("$1") ;;
    esac
    shift
  done
  [[ -n $DIR ]] || die 2 "--dir needs a value"
}

SCRATCH=
CHILD=

clean_up() {
  trap '' INT TERM
  if [[ -n $CHILD ]] && kill "$CHILD" 2>/dev/null; then
    wait "$CHILD" || true
  fi
  [[ -z $SCRATCH ]] || rm -rf "$SCRATCH"
}

# Runs a main class of the build in a scratch directory below DIR, which is removed afterwards.
run_java() { # JAVA_OPTION... MAIN_CLASS OPTION...
  local code=0
  mkdir -p "$DIR"
  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  SCRATCH=$(mktemp -d "$(cd "$DIR" && pwd)/run.XXXXXX")
  # In the background, so that a signal to this script is seen at once.
  "$JAVA" "-Djava.io.tmpdir=$SCRATCH" "-Dbasedir=$HOME_DIR" "-Dwhence.jar=$RUN_JAR" -Dtest.shared-session=true \
    "-Dwhence.commit=$(git -C "$HOME_DIR" describe --always --dirty 2>/dev/null || echo unknown)" \
    -Djava.util.logging.manager=org.jboss.logmanager.LogManager -cp "$(class_path)" "$@" </dev/null &
  CHILD=$!
  wait "$CHILD" || code=$?
  CHILD=
  return "$code"
}
