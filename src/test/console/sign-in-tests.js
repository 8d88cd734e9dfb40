// Signs in through mock-oauth2-server, which verifies the PKCE challenge.
import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { START } from './clients.js';
import { eventually } from './stack.js';
import { openTab } from './tab.js';

const LINK = { view: 'topic', source: 'prod', topic: 'orders', from: START, to: START + 10_000, zone: 'Asia/Tokyo' };

/**
 * @param {import('node:test').TestContext} t @param {import('./stack.js').Server} server
 * @param {import('playwright-core').Browser} browser @param {string} issuer
 */
export async function signInTests(t, server, browser, issuer) {
  /** @param {string} name @param {(tab: Awaited<ReturnType<typeof openTab>>) => Promise<void>} steps */
  const inNewTab = (name, steps) =>
    t.test(name, async () => {
      const tab = await openTab(browser, server, issuer);
      await steps(tab);
      assert.deepEqual(tab.violations, []);
      await tab.page.close();
    });
  /** @param {import('playwright-core').Page} page @param {object} claims */
  async function logIn(page, claims = { groups: ['sre'], preferred_username: 'Zoë' }) {
    await page.locator('[name=username]').fill('user-1');
    await page.locator('[name=claims]').fill(JSON.stringify({ aud: ['console', 'whence'], ...claims }));
    await page.locator('[type=submit]').click();
  }
  /** @param {import('playwright-core').Page} page @param {string} name */
  const hasAccount = (page, name) => page.getByTitle('Account').getByText(name, { exact: true }).waitFor();
  let forwarded = '';

  await inNewTab('a shared link signs in with PKCE, returns to the link and names the user', async (tab) => {
    const { page } = tab;
    const login = page.waitForRequest(/\/authorize\?/);
    await tab.open(LINK);
    assert.equal(new URL((await login).url()).searchParams.get('code_challenge_method'), 'S256');
    await logIn(page);
    await tab.hasColumn(4, [10, 10, 10, 10]);
    forwarded =
      (await page.requests()).findLast((request) => request.url().endsWith('Window'))?.headers().authorization ?? '';
    assert.match(page.url(), /^[^?]+#view=topic.*zone=Asia%2FTokyo$/);
    await page.reload();
    await hasAccount(page, 'Zoë');

    // The token is renewed before it expires, without leaving the page.
    await page.clock.setFixedTime(Date.now() + 3_590_000);
    const renewal = page.waitForResponse((response) => /=refresh_token/.test(response.request().postData() ?? ''));
    await tab.click('Refresh');
    assert.ok((await renewal).ok());
    await tab.hasColumn(4, [10, 10, 10, 10]);

    await hasAccount(page, 'Zoë');
    await page.getByTitle('Account').click();
    assert.match(await page.getByRole('dialog').innerText(), /Signed in as oidc:user-1/);
    await tab.click('Sign out');
    await tab.sees('Sign-in required');
    await tab.signIn('admin');
    await hasAccount(page, 'token:admin');
    await tab.hasColumn(4, [10, 10, 10, 10]);
  });

  await inNewTab(
    'a token that a proxy forwards needs no sign-in, and a read-only server disables Apply',
    async (tab) => {
      await tab.page.setExtraHTTPHeaders({ Authorization: forwarded });
      await tab.open({ view: 'reset', source: 'prod', group: 'billing', target: 'earliest' });
      await hasAccount(tab.page, 'oidc:user-1');
      await tab.hasColumn(4, [0, 0, 0, 0]);
      await tab.sees('This server is read-only');
      assert.ok(await tab.isDisabled('Apply…'));
    },
  );

  await inNewTab('a link without a source uses the grants of the only visible source', async (tab) => {
    await tab.page.setExtraHTTPHeaders({ Authorization: 'Bearer viewer' });
    await tab.open({ view: 'group', group: 'billing' });
    await tab.sees("'token:viewer' has no 'reset' permission on group 'billing' of source 'prod'");
  });

  await inNewTab('a user without a grant is named and denied', async (tab) => {
    await tab.open({});
    await logIn(tab.page, {});
    await tab.sees("'oidc:user-1' has no 'lookup' permission");
    await hasAccount(tab.page, 'oidc:user-1');
  });

  await inNewTab('a token for another audience shows the error instead of looping', async (tab) => {
    await tab.open({});
    await logIn(tab.page, { aud: ['console'] });
    await tab.sees(
      "the token is for another audience: expected aud 'whence', received 'console'; configure the issuer",
    );
  });

  await inNewTab("an issuer's error, another state or another nonce fails the sign-in", async (tab) => {
    const { page } = tab;
    await tab.open(LINK);
    await page.waitForURL(/\/authorize\?/);
    const state = new URL(page.url()).searchParams.get('state');
    await page.goto(`${server.http}/?state=${state}&error=access_denied&error_description=<b>Not assigned</b>`);
    await tab.sees('Sign-in failed: <b>Not assigned</b>');
    assert.match(page.url(), /#view=topic/);
    for (const [name, problem] of [
      ['state', 'does not belong to a sign-in from this tab'],
      ['nonce', 'no ID token for this sign-in'],
    ]) {
      await page.locator('main').getByRole('button', { name: 'Sign in' }).first().click();
      await page.waitForURL(/\/authorize\?/);
      await page.goto(page.url().replace(`&${name}=`, `&${name}=other`));
      await logIn(page);
      await tab.sees(problem);
      await tab.sees('Sign-in required');
    }
  });

  await inNewTab('a reloaded policy can select the ID token and an audience parameter', async (tab) => {
    const file = `${server.directory}/team.yaml`;
    const policy = JSON.parse(readFileSync(file, 'utf8'));
    Object.assign(policy.oidc, {
      audience: 'console',
      console: { 'client-id': 'console', token: 'id', audience: 'api' },
    });
    writeFileSync(`${file}.new`, JSON.stringify(policy));
    renameSync(`${file}.new`, file);
    await eventually(async () => assert.ok((await (await fetch(`${server.http}/console/sign-in`)).json()).usesIdToken));
    await tab.open({});
    await tab.page.waitForURL(/\/authorize\?.*&audience=api/);
    // By default, only the ID token has the client as its audience.
    await logIn(tab.page, { aud: undefined, groups: ['sre'] });
    await tab.hasColumn(1, ['orders']);
  });
}
