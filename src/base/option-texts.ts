/**
 * The remedies and hints that name an option, and that both a command and the API can give. Reports and errors hold the
 * wording for the `command`. `api/option-names.ts` replaces it with the one for the `api`.
 */
export const optionTexts = {
  finishSmokeTests: {
    command: 'raise --for or --seeds, or choose fewer with --test',
    api: "replace `seeds` with `tests: ['smoke']`, and give the test time for all of them",
  },
  moreTime: { command: 'raise --for', api: 'raise the timeout of the test' },
  moreTimeForRun: { command: 'allow more time with --timeout or --for', api: 'raise the timeout of the test' },
  moreTimeForBase: { command: 'raise --timeout, or fix', api: 'search again, or fix' },
  moreSeeds: { command: '--seeds or --for runs more', api: '`seeds` runs more' },
  searchAgain: { command: 'run the command again', api: 'search again' },
  selectTest: { command: 'name it with --test', api: 'name it in `tests`' },
  selectSmokeTests: { command: 'use --test smoke', api: "use `tests: ['smoke']`" },
  listOmissions: { command: 'which --verbose lists', api: 'which `tutti explore --verbose` lists' },
  listReasons: { command: 'see --json', api: 'see `tests` in the `scenarios` of the result' },
  changeSystem: { command: 'a setting with --set or --mutant', api: 'a setting with `set` or `mutant`' },
  exampleSetting: { command: 'such as --set network.loss=5%', api: "such as `set: ['network.loss=5%']`" },
  nameProtocol: { command: 'name one with --protocol', api: 'name one with the option `protocol`' },
  nameProtocolFile: {
    command: 'name it with --protocol FILE, or with { protocol } in a test',
    api: 'pass it in the option `protocol`',
  },
} as const;
