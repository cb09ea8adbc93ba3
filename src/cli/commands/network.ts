import { type Command, JSON_FLAG } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'

/** Answers those who look for trusted networks. */
export const network: Command = {
  words: ['network'],
  summary: 'explain how machines join; networks are not trusted',
  argument: '[COMMAND]',
  joinsWords: true,
  flags: [JSON_FLAG],
  run: async () => {
    throw new CommandError(
      EXIT.usage,
      'every mesh has a key, so there is no list of trusted networks',
      'add machines with `hg mesh invite` and `hg mesh join CODE`, or start them with `hg node start --trust-network`',
    )
  },
}
