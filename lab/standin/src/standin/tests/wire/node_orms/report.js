// Runs a client's checks in their order; each prints one line of JSON.
const [user, password, connectString] = process.argv.slice(2);
export const account = { user, password, connectString };

export async function report(checks) {
  let failed = 0;
  for (const [name, check] of Object.entries(checks)) {
    let error = null;
    try {
      await check();
    } catch (thrown) {
      error = String(thrown.stack ?? thrown).split("\n").slice(0, 6).join(" | ");
      failed += 1;
    }
    console.log(JSON.stringify({ name, error }));
  }
  process.exit(failed ? 1 : 0);
}
